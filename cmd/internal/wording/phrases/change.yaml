# Errors of the commands that change a node's files.
'another program is changing the node''s files; run this command again': '其他程序正在修改节点的文件；请重新运行此命令'
'ADDRESS must be a port, a host or both, such as 0.0.0.0:%s': 'ADDRESS 必须是端口、主机地址或两者的组合，例如 0.0.0.0:%s'
'--name must be a host name or an IP address, such as sms.example.com, without a port': '--name 必须是主机名或 IP 地址，不带端口，例如 sms.example.com'
'--insecure contradicts %s, which this command never changes': '--insecure 与已有的 %s 矛盾，而此命令不会修改该配置'
'--name is for a certificate, but this port stays without TLS': '--name 用于证书，但该端口不使用 TLS'
'only one of %s and %s exists; add the other, or remove it to get a self-signed certificate': '%s 和 %s 只存在其中一个；请补上另一个，或删除它以生成自签名证书'
'the certificate %s lacks the name %s; to get a new self-signed one, remove it and %s': '证书 %s 不包含名称 %s；如需重新生成自签名证书，请删除它和 %s'
