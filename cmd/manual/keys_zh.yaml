# The Chinese text of zh/keys.md. A key is the English comment of a setting, on one line. Settings with the same
# comment share an entry. `make manual` prints the comments that have no entry, and the entries that have no comment.
#
# The name follows the setting in its heading, so give the words that a reader would search for. The text is Markdown.
# It omits the default, which the page prints on its own line, but keeps any remark about it.

# smppbridged.yaml: node_id
'the node''s unique name (letters, digits, ".", "_" and "-"); empty = the name stored in data_dir, or the host name for a new node':
  name: 节点名称
  text: '节点的唯一名称，可以使用字母、数字、`.`、`_` 和 `-`。留空则沿用 `data_dir` 中保存的名称；新节点则使用主机名。'

# smppbridged.yaml: data_dir
'absolute path of the directory for the state file and the Raft log; default /var/lib/smppbridge':
  name: 数据目录
  text: '存放状态文件和 Raft 日志的目录，必须是绝对路径。'

# smppbridged.yaml: smpp
'The listeners that ESMEs bind to.':
  name: SMPP 接入
  text: '供客户端（ESME）绑定的监听端口。'
'address for SMPP without TLS; may be empty if tls.listen is set; default 0.0.0.0:2775':
  name: SMPP 监听端口和地址
  text: '不加密的 SMPP 监听地址和端口号，修改端口后要重启节点。设置了 `tls.listen` 时可以留空。'
'a second listener, with TLS':
  name: SMPP 加密
  text: '另开一个使用 TLS 的监听端口。'
'address for SMPP over TLS, usually with port 3550; empty = no TLS listener':
  name: SMPP 加密端口
  text: 'SMPP over TLS 的监听地址，端口通常是 3550。留空表示不开启。'
'PEM file with the certificate chain. All three paths may be relative to this file, or $CREDENTIALS_DIRECTORY/name. The files are reloaded when they change, and on SIGHUP.':
  name: SMPP 的证书文件
  text: '证书链的 PEM 文件。这里的三个路径都可以相对于本配置文件，也可以写成 `$CREDENTIALS_DIRECTORY/name`。文件变化或收到 SIGHUP 时，节点会重新加载。'
'PEM file with the private key; other users must not be able to read it':
  name: 私钥文件
  text: '私钥的 PEM 文件，不得允许其他用户读取。'
'PEM file with the CAs of client certificates; empty = do not request client certificates':
  name: 客户端证书的 CA（双向认证）
  text: 'PEM 文件，内容是签发客户端证书的 CA。留空表示不向客户端索要证书。'
'whether a client certificate is optional (default) or required; applies only if client_ca is set':
  name: 是否必须提供客户端证书
  text: '`optional` 表示可选，`required` 表示必须提供。只在设置了 `client_ca` 时生效。'
'lowest TLS version: 1.2 (default) or 1.3':
  name: 最低 TLS 版本
  text: '可选 1.2 或 1.3。'
'load balancers that use the PROXY protocol, for both listeners':
  name: PROXY 协议
  text: '使用 PROXY 协议的负载均衡器，对两个监听端口都生效。'
'addresses and networks (CIDR) of the load balancers; a PROXY header from elsewhere is an error; empty = none':
  name: 负载均衡器的地址
  text: '负载均衡器的地址或网段（CIDR）。其他来源发来 PROXY 头会被视为错误。留空表示没有。'
'close a connection from a load balancer if it has no PROXY header; default false':
  name: 必须带 PROXY 头
  text: '来自负载均衡器的连接如果没有 PROXY 头，就将其关闭。'
'system_id that the node sends in bind responses; default smppbridge':
  name: 网关自己的标识
  text: '节点在绑定应答中返回的 system_id。'
'maximum number of connections; default 10000':
  name: 最大连接数（连接数上限）
  text: '整个节点的连接数上限。'
'maximum number of connections that have not bound yet; default 1000':
  name: 未绑定连接数上限
  text: '已经建立、但还没有绑定的连接最多可以有多少个。'
'maximum number of unbound connections from one IPv4 address or IPv6 /64; default 100':
  name: 单个 IP 的未绑定连接数上限
  text: '同一个 IPv4 地址或 IPv6 /64 网段最多可以有多少个未绑定的连接。'
'memory limit in MiB for the buffers of all connections; above the limit, the connections with the largest buffers are closed; default 256':
  name: 连接缓冲区的内存上限
  text: '所有连接的缓冲区合计可以占用的内存，单位 MiB。超出后，节点关闭缓冲区最大的那些连接。'
'time allowed from connect to bind, including the TLS handshake; default 10s':
  name: 绑定超时（登录超时）
  text: '从建立连接到完成绑定的时限，包含 TLS 握手。'
'idle time before the node sends enquire_link; default 30s':
  name: 心跳间隔
  text: '连接空闲多长时间之后，节点发送 enquire_link（链路检测）心跳包保活。它决定心跳的周期和频率。'
'timeout for responses to deliver_sm and enquire_link; default 10s':
  name: 应答超时、心跳超时
  text: '等待客户端响应 deliver_sm 和 enquire_link 的超时时间。'
'a connection is closed if a write takes longer than this; default 10s':
  name: 写超时
  text: '一次写入超过这个时间，节点就关闭连接。'

# smppbridged.yaml: cmpp
'The listener for clients of China Mobile''s CMPP. Their accounts need "protocol: cmpp" in the policy.':
  name: CMPP 接入
  text: '供中国移动 CMPP 协议的客户端连接的监听端口。这些客户端的账号要在策略中设置 `protocol: cmpp`。'
'address for CMPP 2.0 and 3.0, usually with port 7890; the limits and the proxy of "smpp" apply; empty = no listener':
  name: CMPP 监听端口和地址
  text: 'CMPP 2.0 和 3.0 的监听地址，端口通常是 7890。`smpp` 下的各项限制和 `proxy` 对它同样生效。留空表示不开启。'

# smppbridged.yaml: http
'The admin listener: /metrics, /healthz, /readyz, /v1, /debug/pprof.':
  name: 管理端口
  text: '提供 `/metrics`、`/healthz`、`/readyz`、`/v1` 和 `/debug/pprof`。'
'address of the admin listener, which needs a login (see access.md); default 127.0.0.1:9775':
  name: 管理端口（控制台）的监听地址
  text: '管理端口需要登录，见[用户和管理接口](access.md)。'
'host names that are accepted in the Host header, in addition to IP addresses and localhost':
  name: 允许的域名
  text: '除 IP 地址和 localhost 之外，Host 请求头中还可以出现哪些主机名。'
'if these files are set, the listener accepts only HTTPS':
  name: 证书和私钥
  text: '设置了这两个文件后，该端口只接受 HTTPS。'
'PEM file with the certificate chain; paths and reloading work as in smpp.tls':
  name: 证书文件
  text: '证书链的 PEM 文件。路径的写法和重新加载的方式与 `smpp.tls` 相同。'
'HTTP proxies in front of the listener':
  name: 前置代理
  text: '部署在该端口前面的 HTTP 代理。'
'addresses and networks (CIDR) whose X-Forwarded-For and X-Forwarded-Proto are trusted':
  name: 管理端口信任的代理
  text: '来自这些地址或网段（CIDR）的 X-Forwarded-For 和 X-Forwarded-Proto 才会被采信。'
'accept passwords and tokens over plain HTTP from other hosts; default false':
  name: 允许明文登录
  text: '接受其他主机通过明文 HTTP 发来的密码和令牌。'
'logins through an OpenID Connect provider':
  name: OpenID Connect 登录
  text: '通过 OpenID Connect 身份提供方登录。'
'URL of the provider; empty = no OpenID Connect':
  name: 身份提供方的地址
  text: '身份提供方的 URL。留空表示不使用 OpenID Connect。'
'the bridge''s client ID at the provider':
  name: OIDC 客户端 ID
  text: '网关在身份提供方登记的客户端 ID。'
'private file that holds the client secret':
  name: OIDC 客户端密钥文件
  text: '保存客户端密钥（client secret）的私密文件。'
'claim of the ID token that lists the groups; default groups':
  name: 用户组字段
  text: 'ID 令牌中列出用户组的字段（claim）。'
'role of each group: view, operate or admin':
  name: 用户组对应的角色
  text: '每个用户组的角色：`view`、`operate` 或 `admin`。'
'accounts that each group in "roles" may see; a group without an entry sees all accounts':
  name: 用户组可见的账号
  text: '`roles` 中的每个用户组可以查看哪些账号。这里没有列出的用户组可以查看全部账号。'

# smppbridged.yaml: audit
'The audit log of the admin listener.':
  name: 操作记录
  text: '管理端口的操作记录（审计日志）。'
'how long entries are kept; default 9600h':
  name: 操作记录的保留时长
  text: '操作记录（审计日志）保存多久。'

# smppbridged.yaml: api
'The HTTP API, through which applications send messages.':
  name: HTTP 接口
  text: '业务系统通过这个接口发送短信。'
'address of the HTTP API, usually with port 8775; empty = no HTTP API':
  name: HTTP 接口的监听端口和地址
  text: '端口通常是 8775。留空表示不开启 HTTP 接口。'
'addresses and networks (CIDR) whose X-Forwarded-For and X-Forwarded-Proto are trusted; empty = none':
  name: HTTP 接口信任的代理
  text: '来自这些地址或网段（CIDR）的 X-Forwarded-For 和 X-Forwarded-Proto 才会被采信。留空表示都不采信。'
'accept plain HTTP from any address, not only from loopback and proxy.from; default false':
  name: 允许明文调用 HTTP 接口
  text: '接受任何地址发来的明文 HTTP 请求，而不限于回环地址和 `proxy.from`。'

# smppbridged.yaml: callback
'The listener for delivery reports and incoming (MO) messages that Alibaba Cloud pushes. Enter this URL in its console: https://YOUR-PROXY/callback/SECRET/smsreport. Set either secret or secret_file. To create the file: (umask 077; openssl rand -hex 24 > callback_secret) For the other providers'' URLs, see providers.md.':
  name: 回调端口
  text: |-
    接收阿里云推送的状态报告和上行短信（MO）。请在阿里云控制台填写 `https://YOUR-PROXY/callback/SECRET/smsreport`。
    `secret` 和 `secret_file` 设置其中一个即可。密钥文件可以这样生成：

    ```
    (umask 077; openssl rand -hex 24 > callback_secret)
    ```

    其他服务商的回调 URL 见[服务商](providers.md)。
'address for plain HTTP, meant to be behind a TLS proxy; empty = no listener; default 127.0.0.1:9776':
  name: 回调端口的监听地址
  text: '使用明文 HTTP，应当放在 TLS 代理后面。留空表示不开启。'
'secret part of the URL path: 16 to 128 letters, digits, "-" and "_"; empty = read it from secret_file':
  name: 回调密钥
  text: 'URL 路径中保密的那一段，由 16 到 128 个字母、数字、`-` 和 `_` 组成。留空则从 `secret_file` 读取。'
'private file that holds the secret; relative to this file, or $CREDENTIALS_DIRECTORY/name under systemd; default callback_secret':
  name: 回调密钥文件
  text: '保存回调密钥的私密文件。路径可以相对于本配置文件，在 systemd 下也可以写成 `$CREDENTIALS_DIRECTORY/name`。'
'addresses and networks (CIDR) that are allowed to push reports; behind a proxy, list the proxy''s address; empty = any':
  name: 允许推送的来源地址
  text: '哪些地址或网段（CIDR）可以推送状态报告。前面有代理时，请填代理的地址。留空表示不限。'
'if the cluster is slow to record pushed reports, respond to the provider once a quorum of nodes has saved them to disk; false = always wait until they are recorded; default true':
  name: 推送的状态报告先落盘
  text: '集群来不及记录推送来的状态报告时，只要多数节点已把它们存到磁盘，就应答服务商。`false` 表示总是等记录完成再应答。'

# smppbridged.yaml: cluster
'Raft and the connections between nodes. A single node is also a cluster. To add nodes, see cluster.md.':
  name: 节点间通信
  text: 'Raft 和节点之间的连接。单个节点也是一个集群。增加节点的方法见[集群部署](cluster.md)。'
'address for traffic between nodes, which includes message text and phone numbers; a non-loopback address needs cluster.tls or cluster.insecure; default 127.0.0.1:7775':
  name: 集群通信的监听地址和端口
  text: '节点之间传输的数据包含短信内容和手机号。使用非回环地址时，必须设置 `cluster.tls` 或 `cluster.insecure`。'
'host:port that the other nodes dial; empty = the listen address':
  name: 对外通告的地址
  text: '其他节点连接本节点所用的 `host:port`。留空则使用监听地址。'
'identifies this cluster in the message IDs sent to Alibaba Cloud (OutId); 1 to 8 characters of a-z and 0-9; read only when a cluster is created; empty = random':
  name: 集群标识
  text: '写在发给阿里云的短信 id（OutId）里，用来区分集群。由 1 到 8 个 a-z 和 0-9 的字符组成，只在创建集群时读取。留空则随机生成。'
'create a new cluster if the node has no data; false = wait until the node is added to a cluster, which is the default with tls or insecure; default true':
  name: 自动创建集群
  text: '节点没有数据时，创建一个新集群。`false` 表示等待被加入现有集群；设置了 `tls` 或 `insecure` 时，默认值就是 `false`。'
'mutual TLS between nodes; empty = no encryption':
  name: 节点间加密
  text: '节点之间的双向 TLS。留空表示不加密。'
'All three files are PEM, and `smppctl cluster certs` creates them. Paths may be relative to this file, or $CREDENTIALS_DIRECTORY/name. The files are reloaded when they change, and on SIGHUP. the node''s certificate chain, used as both server and client':
  name: 节点的证书文件
  text: |-
    节点的证书链，作为服务端和客户端时都使用它。

    这里的三个文件都是 PEM 格式，可以用 `smppctl cluster certs` 生成。路径可以相对于本配置文件，也可以写成 `$CREDENTIALS_DIRECTORY/name`。
    文件变化或收到 SIGHUP 时，节点会重新加载。
'the private key; other users must not be able to read it':
  name: 节点的私钥文件
  text: '不得允许其他用户读取。'
'the CA that signs the nodes'' certificates; if it also signs other certificates, restrict access with "names"':
  name: 集群的 CA
  text: '签发节点证书的 CA。如果它还签发别的证书，请用 `names` 限制访问。'
'a node''s certificate must have one of these names (DNS or CN); empty = accept every certificate from the CA':
  name: 允许的节点证书名称
  text: '节点的证书必须带有其中一个名称（DNS 或 CN）。留空表示接受该 CA 签发的所有证书。'
'allow unencrypted traffic outside loopback; anyone who can connect can then read and write the state; default false':
  name: 允许节点间明文通信
  text: '允许在回环地址之外不加密通信。这样一来，任何能连上该端口的人都可以读写状态。'
'how long the Raft log keeps applied entries, which include message text and phone numbers; 10s to 2160h; use the same value on all nodes; default 24h':
  name: Raft 日志的保留时长
  text: '已应用的条目在 Raft 日志中保留多久，这些条目包含短信内容和手机号。范围是 10s 到 2160h，所有节点应使用相同的值。'
'allow rollback to the previous release: the cluster version is not raised after an upgrade, and policy settings that it does not support are refused; default false':
  name: 保持集群版本不变
  text: '为回退到上一个版本留出余地：升级后不提升集群版本，并拒绝该集群版本不支持的策略配置项。'

# smppbridged.yaml: policy
'The policy file.':
  name: 策略文件
  text: '节点从哪里读取策略。'
'initial policy of a new cluster: a file, or a directory of *.yaml files; relative to this file; empty = none; default policy.yaml':
  name: 策略文件的路径
  text: '新集群的初始策略，可以是一个文件，也可以是存放 `*.yaml` 文件的目录。路径相对于本配置文件。留空表示没有。'
'apply changes to the file at startup and on SIGHUP; default false':
  name: 跟随策略文件
  text: '启动时和收到 SIGHUP 时，应用文件中的改动。'
'read the file at this interval and apply its changes; needs follow: true; 0s = never':
  name: 自动重新加载策略文件（热加载）
  text: '每隔这么久读取一次文件，并应用其中的改动。需要 `follow: true`。`0s` 表示不定期读取。'

# smppbridged.yaml: log
'The log of the node''s own events.':
  name: 运行日志
  text: '节点自身事件的日志。'
'lowest level that is logged: debug, info (default), warn, error':
  name: 日志级别
  text: '写入日志的最低级别：`debug`、`info`、`warn` 或 `error`。'
'log format: json (default), text':
  name: 日志格式
  text: '`json` 或 `text`。'

# smppbridged.yaml: message_log
'A file of message outcomes, for log collectors.':
  name: 短信日志
  text: '记录短信发送结果的文件，供日志采集系统使用。'
'write one JSON line for each message that completes while this node is the leader; default true':
  name: 短信日志的开关
  text: '本节点是主节点期间，每完结一条短信，就写一行 JSON。'
'absolute path; empty = messages.log in $LOGS_DIRECTORY (set by systemd), or else in data_dir/log':
  name: 短信日志的路径
  text: '必须是绝对路径。留空则写入 `$LOGS_DIRECTORY`（由 systemd 设置）下的 `messages.log`；没有这个变量时，写在 `data_dir/log` 下。'
'fraction of delivered messages that are logged, 0 to 1; all other messages are always logged; default 1':
  name: 短信日志的采样比例
  text: '已送达的短信按这个比例写入日志，范围是 0 到 1。其他短信总是全部写入。'
'maximum number of lines per second for delivered messages; 0 = unlimited; default 3000':
  name: 短信日志的每秒行数上限
  text: '只限制已送达短信的日志行。0 表示不限。'
'size in MiB at which the file is rotated; default 100':
  name: 日志文件大小（轮转、切割）
  text: '文件达到这个大小就轮转，单位 MiB。'
'maximum number of files, including the current file; default 5':
  name: 日志文件的保留个数
  text: '最多保留多少个文件，包括正在写入的文件。'

# smppbridged.yaml: credentials
'sources of AccessKeys and passwords; routes and queues refer to them by name':
  name: 凭据
  text: 'AccessKey 和密码的来源。通道和消息队列按名称引用这里的条目。'
'source of the AccessKey or password; default chain chain the first of env, oidc, profile and instance that has a key file an AccessKey in a file profile an AccessKey in an INI file env ALIBABA_CLOUD_ACCESS_KEY_ID, ALIBABA_CLOUD_ACCESS_KEY_SECRET and ALIBABA_CLOUD_SECURITY_TOKEN instance the RAM role of this ECS instance oidc an identity provider''s token, as in Alibaba Cloud''s Kubernetes (ACK) assume_role a role, which is assumed with the AccessKey of another entry smpp the system_id and password for an SMPP route, in a file tencent secret_id and secret_key for Tencent Cloud, in a private file of two lines':
  name: 凭据的来源
  text: |-
    从哪里获取 AccessKey 或密码：

    | 取值 | 来源 |
    | --- | --- |
    | `chain` | 依次尝试 `env`、`oidc`、`profile` 和 `instance`，使用第一个有密钥的来源 |
    | `file` | 文件中的 AccessKey |
    | `profile` | INI 文件中的 AccessKey |
    | `env` | 环境变量 `ALIBABA_CLOUD_ACCESS_KEY_ID`、`ALIBABA_CLOUD_ACCESS_KEY_SECRET` 和 `ALIBABA_CLOUD_SECURITY_TOKEN` |
    | `instance` | 本 ECS 实例的 RAM 角色 |
    | `oidc` | 身份提供方的令牌，如阿里云容器服务 Kubernetes 版（ACK）提供的令牌 |
    | `assume_role` | 用另一个条目的 AccessKey 扮演的角色 |
    | `smpp` | 文件中的 system_id 和密码，用于 SMPP 通道 |
    | `tencent` | 腾讯云的 secret_id 和 secret_key，分两行写在其他用户不可读的文件中 |
'The path may be relative to this file, or $CREDENTIALS_DIRECTORY/name under systemd. The sources "file" and "smpp" need a private file; see "File formats" in node.md. The source "profile" needs an INI file (empty = ~/.alibabacloud/credentials). The source "oidc" needs the token file (empty = $ALIBABA_CLOUD_OIDC_TOKEN_FILE).':
  name: 凭据文件
  text: |-
    路径可以相对于本配置文件，在 systemd 下也可以写成 `$CREDENTIALS_DIRECTORY/name`。

    - 来源 `file` 和 `smpp` 需要一个其他用户不可读的文件，见[文件格式](node.md#file-formats)。
    - 来源 `profile` 需要 INI 文件，留空则使用 `~/.alibabacloud/credentials`。
    - 来源 `oidc` 需要令牌文件，留空则使用 `$ALIBABA_CLOUD_OIDC_TOKEN_FILE`。
'for the source "profile": section of the INI file; empty = the section "default"':
  name: INI 文件中的节
  text: '用于来源 `profile`。留空则读取 `default` 一节。'
'for the source "instance": name of the RAM role; empty = the role attached to the instance':
  name: 实例的 RAM 角色名称
  text: '用于来源 `instance`。留空则使用实例已绑定的角色。'
'for assume_role and oidc: acs:ram::ACCOUNT:role/NAME; with oidc, empty = $ALIBABA_CLOUD_ROLE_ARN':
  name: 要扮演的角色的 ARN
  text: '用于 `assume_role` 和 `oidc`，格式是 `acs:ram::ACCOUNT:role/NAME`。来源是 `oidc` 时，留空则使用 `$ALIBABA_CLOUD_ROLE_ARN`。'
'for oidc: acs:ram::ACCOUNT:oidc-provider/NAME; empty = $ALIBABA_CLOUD_OIDC_PROVIDER_ARN':
  name: 身份提供方的 ARN
  text: '用于 `oidc`，格式是 `acs:ram::ACCOUNT:oidc-provider/NAME`。留空则使用 `$ALIBABA_CLOUD_OIDC_PROVIDER_ARN`。'
'for assume_role: name of the entry whose AccessKey assumes the role':
  name: 扮演角色所用的凭据
  text: '用于 `assume_role`：填写另一个条目的名称，节点用它的 AccessKey 扮演角色。'
'for assume_role: the external ID, if the role''s trust policy requires one':
  name: 外部 ID
  text: '用于 `assume_role`：角色的信任策略要求外部 ID 时填写。'
'for assume_role and oidc: session name shown in ActionTrail; empty = smppbridge':
  name: 角色会话名称
  text: '用于 `assume_role` 和 `oidc`，会显示在操作审计（ActionTrail）中。留空则使用 `smppbridge`。'
'for assume_role and oidc: lifetime of the temporary AccessKey, 15m to 12h; must not exceed the role''s maximum; 0s = 1h':
  name: 临时 AccessKey 的有效时长
  text: '用于 `assume_role` 和 `oidc`。范围是 15m 到 12h，不能超过角色的最大会话时间。`0s` 表示 1h。'
'for assume_role and oidc: host[:port], such as sts-vpc.cn-hangzhou.aliyuncs.com within a VPC; empty = sts.aliyuncs.com':
  name: STS 接入点
  text: '用于 `assume_role` 和 `oidc`，格式是 `host[:port]`，如 VPC 内的 `sts-vpc.cn-hangzhou.aliyuncs.com`。留空则使用 `sts.aliyuncs.com`。'
'for smpp: PEM file with the CAs of the upstream SMSCs, or their own certificates; empty = the system''s CAs':
  name: 上游短信中心的 CA
  text: '用于 `smpp`：PEM 文件，内容是上游短信中心的 CA 或它们自己的证书。留空则使用系统的 CA。'

# smppbridged.yaml: journal
'The searchable message history (CDRs), also used for billing.':
  name: 短信记录
  text: '可供查询的短信历史（话单、CDR），也用于出账单。'
'record every message and its processing steps in data_dir/journal (about 350 bytes per message); false = record nothing, but keep existing files; default true':
  name: 短信记录的开关
  text: '把每条短信及其处理过程记录在 `data_dir/journal` 中，每条约占 350 字节。`false` 表示不再记录，但保留已有的文件。'
'how long messages stay in the journal, counted from the end of their day; default 3720h (155 days)':
  name: 短信记录的保留时长（保存天数）
  text: '短信记录（话单）保存多久，从短信所在的那一天结束时算起。默认值相当于 155 天。'
'also store message text as submitted (not shortened or reworded), including one-time codes (OTPs); use the same value on all nodes; default false':
  name: 保存短信内容（原文）
  text: '同时保存客户端提交的原文（未经截短或改写），包括验证码。所有节点应使用相同的值。'

# smppbridged.yaml: traces
'The export of OpenTelemetry traces. The policy setting "traces" selects the messages.':
  name: 链路追踪的导出
  text: '导出 OpenTelemetry 链路数据。追踪哪些短信，由策略中的 `traces` 决定。'
'full URL of an OTLP/HTTP receiver, such as http://127.0.0.1:4318/v1/traces; empty = no traces':
  name: 链路追踪的上报地址
  text: 'OTLP/HTTP 接收端的完整 URL，如 `http://127.0.0.1:4318/v1/traces`。留空表示不导出。'

# smppbridged.yaml: notify
'Group chat notifications when a serious problem (built-in alert) fires or resolves.':
  name: 群通知
  text: '严重问题（内置告警）出现或解除时，向聊天群发送通知。'
'private file with the URL of a DingTalk, WeCom or Feishu group bot; a second line may hold the bot''s secret; relative to this file, or $CREDENTIALS_DIRECTORY/name under systemd; set it on all nodes; empty = no notifications':
  name: 群机器人的地址文件
  text: |-
    私密文件，其中写钉钉、企业微信或飞书群机器人的 URL，第二行可以写机器人的加签密钥。
    路径可以相对于本配置文件，在 systemd 下也可以写成 `$CREDENTIALS_DIRECTORY/name`。所有节点都要设置。留空表示不发通知。
'notification language: zh (default), en':
  name: 群通知的语言
  text: '`zh`（中文）或 `en`（英文）。'
'time in UTC+8, such as "09:00", of a daily summary of yesterday''s statistics and open problems; empty = none':
  name: 日报的发送时间
  text: '每天在这个时间（北京时间，如 `"09:00"`）汇总昨天的统计和尚未解除的问题。留空表示不发。'

# smppbridged.yaml: retention
'how long a finished message stays in the state file, where clients can query it; the journal has its own retention; default 72h':
  name: 已完结短信的保留时长
  text: '短信完结后在状态文件中保留多久，客户端在此期间可以查询它。短信记录另有自己的保留时长。'

# smppbridged.yaml: drain_time
'grace period for in-flight client requests at shutdown; make it longer than each account''s ack_within; default 20s':
  name: 优雅停机的等待时间
  text: '节点停止时，留给处理中的客户端请求的时间。应当长于每个账号的 `ack_within`。'

# policy.yaml: accounts
'the ESME accounts that may bind':
  name: 账号
  text: '可以绑定的客户端（ESME）账号。'
'unique name that the ESME binds with, 1 to 15 octets':
  name: 账号名称
  text: '客户端绑定时使用的唯一名称，长度为 1 到 15 字节。'
'argon2id hash from `smppctl hash-password` (The password of this example is random and unknown. Replace the hash with your own.)':
  name: 密码的哈希值
  text: |-
    用 `smppctl hash-password` 生成的 argon2id 哈希值。

    示例对应的密码是随机的，无人知晓。请换成您自己的哈希值。
'hash of a second password that is accepted during password rotation; empty = none':
  name: 旧密码的哈希值
  text: '更换密码期间仍然有效的另一个密码。留空表示没有。'
'protocol of the account''s binds: smpp or cmpp; a CMPP account needs a secret from `smppctl key cmpp`, and a password_hash only for HTTP; empty = smpp':
  name: 协议
  text: '账号绑定所用的协议：`smpp` 或 `cmpp`。CMPP 账号需要用 `smppctl key cmpp` 生成共享密钥，只有使用 HTTP 时才需要 `password_hash`。留空表示 `smpp`。'
'CMPP version, 2 or 3; set it only if clients declare the wrong version at login; 0 = the client''s declared version':
  name: CMPP 版本
  text: '2 或 3。只有客户端登录时声明的版本不对，才需要设置。0 表示以客户端声明的版本为准。'
'maximum number of bound sessions in the whole cluster; default 10':
  name: 会话数上限（单个账号的最大连接数）
  text: '该账号在整个集群中最多可以有几个连接（已绑定的会话）。'
'rate limit in messages per second (TPS); 0 = unlimited':
  name: 账号的发送速率（限速、流速）
  text: '流控的每秒条数（TPS）：账号每秒最多提交多少条短信。0 表示不限。'
'maximum number of messages that the rate limit accepts in a burst; 0 = the value of "rate"':
  name: 突发量
  text: '速率限制允许一次突发提交多少条短信。0 表示与 `rate` 相同。'
'maximum number of accepted messages without a final state; 0 = unlimited':
  name: 未完成短信的数量上限
  text: '已受理、但还没有最终状态的短信最多可以积压多少条。0 表示不限。'
'maximum number of messages per day (UTC+8); 0 = unlimited':
  name: 每日配额（日发送量上限）
  text: '每天（北京时间）最多多少条短信，即每日限额。0 表示不限。'
'the account''s spending limits; they require the "cost" setting on classes or routes':
  name: 预算
  text: '账号的费用上限。需要先在类别或通道上设置 `cost`。'
'budget per day (UTC+8); 0 = unlimited':
  name: 每日预算
  text: '按北京时间的自然日计算。0 表示不限。'
'budget per calendar month (UTC+8); 0 = unlimited':
  name: 每月预算
  text: '按北京时间的自然月计算。0 表示不限。'
'warn when this percentage of a budget is spent; 0 = 80':
  name: 预算的预警阈值
  text: '预算用到这个百分比时发出警告。0 表示 80。'
'which messages are stopped when a budget is exhausted: non_urgent (one-time codes are still sent), all or none; empty = non_urgent':
  name: 预算用完后停发哪些短信
  text: '`non_urgent`（验证码照常发送）、`all`（全部停发）或 `none`（都不停发）。留空表示 `non_urgent`。'
'restrictions on the account''s binds':
  name: 接入控制
  text: '对该账号的绑定所作的限制。'
'allowed bind types: transmitter, receiver, transceiver, http (the HTTP API); empty = all':
  name: 接入方式（绑定类型）
  text: '允许的绑定类型：`transmitter`、`receiver`、`transceiver`、`http`（HTTP 接口）。留空表示全部允许。'
'addresses and networks (CIDR) that the account may bind from; empty = any (Example: [10.20.0.0/16, "2001:db8:20::7"].)':
  name: 限制来源 IP（IP 白名单）
  text: '账号可以从哪些地址或网段（CIDR）绑定，如 `[10.20.0.0/16, "2001:db8:20::7"]`。留空表示不限。'
'TLS for binds: "any" (default) = optional; "required"; "certificate" = required, with a trusted client certificate':
  name: 强制加密
  text: '绑定是否必须使用 TLS：`any` 表示可用可不用；`required` 表示必须使用；`certificate` 表示必须使用，而且要有受信任的客户端证书。'
'with "tls: certificate", the client certificate must have one of these names (DNS or CN); empty = any':
  name: 允许的客户端证书名称
  text: '设置了 `tls: certificate` 时，客户端证书必须带有其中一个名称（DNS 或 CN）。留空表示不限。'
'windows and timers of the account''s sessions':
  name: 会话参数
  text: '该账号各个会话的窗口和定时器。'
'the node stops reading from a session that has this many outstanding requests (the SMPP window); default 1000':
  name: 滑动窗口大小
  text: '即 SMPP 窗口。一个会话中未应答的请求达到这个数量后，节点暂停读取该会话。'
'maximum number of unacknowledged deliver_sm per session; default 100, but 16 for CMPP':
  name: 回执和上行短信的下发窗口
  text: '每个会话最多可以有多少个未确认的 deliver_sm。CMPP 的默认值是 16。'
'idle time before the node sends enquire_link; 0 = the node''s setting, but 3m for CMPP':
  name: 账号的心跳间隔
  text: '连接空闲多久之后，节点发送 enquire_link。0 表示使用节点的配置，但 CMPP 是 3m。'
'timeout for responses to deliver_sm and enquire_link; 0 = the node''s setting, but 1m for CMPP':
  name: 账号的应答超时、心跳超时
  text: '等待客户端应答 deliver_sm 和 enquire_link 的超时时间。0 表示使用节点的配置，但 CMPP 是 1m。'
'URL that receives the final states of the account''s messages, and its incoming messages; bind.types must then exclude receiver and transceiver; empty = none':
  name: Webhook 地址（回执的回调地址）
  text: '接收该账号短信的最终状态和上行短信的 URL。设置后，`bind.types` 必须排除 `receiver` 和 `transceiver`。留空表示不推送。'
'dialects (emulated gateway HTTP APIs) that the account may use; empty = none':
  name: 可用的兼容接口
  text: '账号可以使用哪些兼容接口（模仿其他网关的 HTTP 接口）。留空表示都不能用。'
'SignName for messages without a signature (approved sender name in 【】)':
  name: 默认签名
  text: '短信没有带签名（【】里经过审核的发送方名称）时使用的 SignName。'
'TemplateCodes that the account may use; empty = all':
  name: 可用模板
  text: '账号可以使用的 TemplateCode。留空表示全部。'
'SignNames that the account may use; empty = all':
  name: 可用签名
  text: '账号可以使用的 SignName。留空表示全部。'
'TemplateCode with one variable, used for messages that match no template; empty = refuse them':
  name: 兜底模板
  text: '只有一个变量的模板的 TemplateCode，用来发送匹配不到模板的短信。留空表示拒绝这些短信。'
'also use the fallback template for messages that resemble promotional messages or one-time codes':
  name: 任何内容都可以兜底
  text: '看起来像推广短信或验证码的短信，也使用兜底模板。'
'the account''s only route; empty = "routes" applies':
  name: 指定唯一通道
  text: '账号只走这一个通道。留空则以 `routes` 为准。'
'routes that the account uses; empty = all routes without only_named':
  name: 可用通道
  text: '账号使用哪些通道。留空表示所有未设置 `only_named` 的通道。'
'process messages but skip the API call: no SMS is sent, and delivery receipts (DLRs) report success (These messages do not count against any route''s qps, or against the per-number limits of other accounts.)':
  name: 试运行（测试模式）
  text: |-
    照常处理短信，但不调用 API：短信不会真正发出，回执显示成功。

    这些短信不占用任何通道的 `qps`，也不计入其他账号的单个号码频率限制。
'"prefer" = move traffic gradually to the routes with the best delivery rate and speed; empty or "off" = use the routes'' weights':
  name: 按质量选择通道
  text: '`prefer` 表示把流量逐步转到送达率最高、速度最快的通道。留空或 `off` 表示按通道的权重分配。'
'if a one-time code has no delivery report after this time, resend it once through another provider; 0 = off':
  name: 补发验证码的等待时间
  text: '验证码过了这么久还没有状态报告，就通过另一家服务商补发一次。0 表示关闭。'
'action when the traffic to a phone number prefix is far above its usual level (SMS pumping): "alert" = raise an alert; "pause" = also pause the prefix; empty or "off" = no detection':
  name: 防盗刷
  text: '发往某个号段的短信量远超平时（短信盗刷）时如何处理：`alert` 表示告警；`pause` 表示告警并暂停该号段。留空或 `off` 表示不检测。'
'"refuse" = refuse a phone number for a month after it was reported as nonexistent on three different days; empty or "off" = keep sending':
  name: 空号过滤
  text: '`refuse` 表示一个号码在三个不同的日子被报告为空号后，一个月内拒绝发给它的短信。留空或 `off` 表示照常发送。'
'maps sm_default_msg_id (1 to 254) to a TemplateCode; empty = none':
  name: 预定义短信编号
  text: '把 sm_default_msg_id（1 到 254）对应到 TemplateCode。留空表示没有。'
'accept the TLVs 0x1400 (TemplateCode), 0x1401 (variables as JSON) and 0x1402 (SignName), and add 0x1403 (the API''s code) to receipts':
  name: 自定义 TLV
  text: '接受 TLV 0x1400（TemplateCode）、0x1401（JSON 格式的变量）和 0x1402（SignName），并在回执中加上 0x1403（API 的返回码）。'
'alphabet of data_coding 0: gsm, ascii, latin1, utf8, gbk; without this key, a text is read as gsm, or as ascii if it makes no words in gsm; an explicit gsm ends that guess only for numbers outside the mainland':
  name: data_coding 0 的字符集（默认编码）
  text: '`gsm`、`ascii`、`latin1`、`utf8` 或 `gbk`。不写此项时按 `gsm` 解码，解码后不成词则按 `ascii` 解码。明确写出 `gsm` 后，发往境外的短信不再这样判断，发往内地的不变。'
'country code for phone numbers that have none; default "86"':
  name: 默认国家码（国际区号）
  text: '手机号没有带国家码时使用。'
'meaning of TON 1 in a destination: "international" = the number has a country code; "national" = TON 1 is ignored; empty = inferred from the account''s traffic':
  name: TON 1 的含义
  text: '目的号码的 TON 为 1 时如何理解：`international` 表示号码带有国家码；`national` 表示忽略 TON 1。留空则根据该账号的短信推断。'
'maximum validity of a message; 0 = the validity of its class':
  name: 账号的短信有效期上限
  text: '该账号的短信最长的有效期。0 表示使用所属类别的有效期。'
'how long to keep samples of messages that match no template, for proposing new templates; 0 = off':
  name: 被拒短信样本的保留时长
  text: '匹配不到模板的短信，其样本保留多久。样本用于起草新模板。0 表示关闭。'
'accept a message that matches no template, fail it with err (receipt error code) 031, and hold it for an operator to resend; at most 10,000 a day; implies "keep_texts: true", and "learn: 168h" unless learn is set':
  name: 暂存无模板短信
  text: |-
    受理匹配不到模板的短信，以错误码（err）031 结束，并保存下来供运维人员重发，每天最多 10,000 条。
    开启后相当于同时设置了 `keep_texts: true`；如果没有设置 `learn`，还相当于设置了 `learn: 168h`。
'an incomplete concatenated message fails if no further part is accepted for this long; 0 = 5m':
  name: 长短信分段的等待超时
  text: '长短信还没有收齐时，如果这么久都没有受理新的分段，这条短信就失败。0 表示 5m。'
'when submit_sm_resp is sent: "stored" (default) = after the message is stored; "submitted" = after the API has responded':
  name: 提交的应答时机
  text: '何时返回 submit_sm_resp：`stored` 表示短信落盘之后；`submitted` 表示 API 响应之后。'
'with "ack: submitted", how long submit_sm_resp waits for the API''s response; default 5s':
  name: 应答前等待 API 的时限
  text: '设置了 `ack: submitted` 时，submit_sm_resp 最多等待 API 的响应多久。'
'a duplicate submit within this time gets the original''s message_id and is not sent; 0 = off':
  name: 重复提交的去重时长
  text: '在这段时间内重复提交的短信会得到原短信的 message_id，不会再次发送。0 表示关闭。'
'effect of priority_flag 1 to 3: "prefer" (default) = send the message before non-urgent messages; "ignore" = no effect':
  name: 优先级标志的作用
  text: 'priority_flag 为 1 到 3 时：`prefer` 表示先于非紧急短信发送；`ignore` 表示不起作用。'
'format of message_ids: hex10 (default) = 10 hexadecimal digits; hex8 = 8 hexadecimal digits; dec10 = 10 decimal digits':
  name: 消息 ID 的格式
  text: 'message_id 的格式：`hex10` 是 10 位十六进制数；`hex8` 是 8 位十六进制数；`dec10` 是 10 位十进制数。'
'body of a response with an error status: "usual" (default), "none" (header only) or "empty" (one empty string)':
  name: 错误应答的消息体
  text: '状态码表示错误时，应答带什么消息体：`usual`（常规做法）、`none`（只有消息头）或 `empty`（一个空字符串）。'
'use hex10 message_ids and send sc_interface_version even to clients that bind with an SMPP version below 3.4; also treat interface_version 0 and decimal 34 as SMPP 3.4':
  name: 放宽 SMPP 版本检查
  text: '即使客户端绑定时声明的 SMPP 版本低于 3.4，也使用 `hex10` 格式的 message_id，并发送 sc_interface_version。interface_version 为 0 或十进制的 34 时，也视为 SMPP 3.4。'
'format of the account''s receipts; at least one of text and tlvs must be true':
  name: 回执格式
  text: '该账号的回执采用什么格式。`text` 和 `tlvs` 至少要有一个是 `true`。'
'put the text of SMPP 3.4, Appendix B, in short_message; default true':
  name: 回执带文本
  text: '在 short_message 中写入 SMPP 3.4 附录 B 规定的文本。'
'include optional parameters, such as receipted_message_id and message_state; default true':
  name: 回执带可选参数
  text: '带上 receipted_message_id、message_state 等可选参数（TLV）。'
'format of the message_id in the text and in receipted_message_id: "same" or empty = as in submit_sm_resp; "decimal" = the hexadecimal message_id as a decimal number, without leading zeros':
  name: 回执中 ID 的进制
  text: '回执文本和 receipted_message_id 中 message_id 的格式：`same` 或留空表示与 submit_sm_resp 相同；`decimal` 表示把十六进制的 message_id 转成十进制，不带前导零。'
'receipts for a concatenated message: "each" (default) = one for every part that requested a receipt; "last" = only one, with the last part''s message_id':
  name: 长短信的回执条数
  text: '`each` 表示每个请求了回执的分段各有一条；`last` 表示只有一条，使用最后一个分段的 message_id。'
'time zone of the dates in the text: an offset ("+05:30"), a name (UTC, Europe/Berlin) or Local (the node''s zone); empty = UTC+8':
  name: 回执的时区
  text: '回执文本中的时间使用哪个时区：可以写偏移量（`"+05:30"`）、名称（`UTC`、`Europe/Berlin`）或 `Local`（节点的时区）。留空表示北京时间（UTC+8），所以在按 UTC 解析的客户端上，回执时间会差 8 小时。'
'spread receipts over all binds and nodes, instead of preferring the bind that submitted the message':
  name: 回执发往任意连接
  text: '把回执分散到所有绑定和节点，而不是优先发给提交这条短信的绑定。'
'incoming messages (MO), which the ESME receives as deliver_sm':
  name: 上行短信的下发
  text: '客户端通过 deliver_sm 接收上行短信（MO）。'
'the account receives incoming messages to these numbers; a trailing * matches a prefix; empty = only replies to its own messages (Example: ["10690000", "106900001*"]. The longest match wins.)':
  name: 上行短信的接入号
  text: '发往这些号码的上行短信归该账号接收，如 `["10690000", "106900001*"]`。末尾的 `*` 表示前缀匹配，以最长的匹配为准。留空表示只接收对该账号所发短信的回复。'
'how to deliver a message that is too long for one deliver_sm: parts (default), or payload (in message_payload)':
  name: 上行长短信的下发方式
  text: '一个 deliver_sm 放不下时：`parts` 表示分段下发；`payload` 表示放在 message_payload 中。'
'how long an incoming message waits for a receiver bind, and the longest that its text stays; default 72h':
  name: 上行短信的保留时间
  text: '上行短信最多等待多久，直到有可以接收的绑定。回复内容的保留时间也不超过这个时长。'
'withhold replies, except those to dest_codes or to a signature that only this account may use; opt-outs still apply':
  name: 不接收用户回复
  text: '不把回复交给该账号。发往 `dest_codes` 的回复，以及对只有该账号能用的签名的回复除外。退订仍然生效。'
'deliver a message that contains one of €[]{}\^|~, or one from the mainland with a character such as @, as GSM 7-bit instead of UCS-2':
  name: 特殊字符也用 GSM 编码
  text: '上行短信含有 `€[]{}\^|~` 中的字符，或者来自中国内地且含有 `@` 这类字符时，用 GSM 7 位编码下发，而不用 UCS-2。'
'how subscribers opt out of the account''s messages':
  name: 退订设置
  text: '手机用户如何退订该账号的短信。'
'enforce the opt-out list, and update it from incoming messages; default true':
  name: 退订功能的开关
  text: '按退订名单拦截短信，并根据上行短信更新名单。'
'replies that opt a subscriber out, ignoring case; default R, TD, T, 退订, STOP':
  name: 退订关键词（退订指令）
  text: '手机用户回复这些关键字即可退订，不区分大小写。'
'replies that cancel an opt-out; default START':
  name: 恢复订阅的关键词
  text: '回复这些词可以撤销退订。'
'accept only the exact words, not replies such as 回T退订, 拒收 or "Stop, thanks"':
  name: 退订关键词精确匹配
  text: '回复必须与关键词完全一致，“回T退订”“拒收”或“Stop, thanks”之类都不算。'
'classes that are blocked after an opt-out; default promotion':
  name: 退订后拦截的类别
  text: '号码退订之后，不再向它发送哪些类别的短信。'
'which texts stay after the final state, until "retention": true = all; false = none, so nothing can be resent; default: those of replies, and of failed messages except one-time codes':
  name: 已完结短信的内容
  text: '短信有了最终状态后，哪些内容继续保留到 `retention` 期满：`true` 表示全部保留；`false` 表示都不保留，因此也无法重发。不设置时，只保留用户回复和失败短信的内容，失败的验证码短信除外。'

# policy.yaml: signatures
'approved SignNames, without 【】':
  name: 签名列表
  text: '审核通过的 SignName，不带【】。'

# policy.yaml: former_signatures
'retired SignNames that clients still submit, each with its replacement; empty = none':
  name: 旧签名
  text: '已经停用、但客户端仍在提交的 SignName，以及各自的替代签名。留空表示没有。'
'SignName that clients submit, without 【】; it must not be in "signatures"':
  name: 客户端提交的签名
  text: '旧的 SignName，不带【】，不能出现在 `signatures` 中。'
'SignName that is sent instead; it must be in "signatures"':
  name: 实际发送的签名
  text: '用来替代的 SignName，必须在 `signatures` 中。'

# policy.yaml: templates
'approved templates':
  name: 模板列表
  text: '审核通过的模板。'
'TemplateCode that Alibaba Cloud has assigned; other settings refer to the template by this code':
  name: 模板编号（模板 CODE）
  text: '阿里云分配的 TemplateCode。其他配置项通过它引用模板。'
'approved content with ${name} variables, without the signature':
  name: 模板内容
  text: '审核通过的内容，变量写成 `${name}`，不含签名。'
'approved content, if the clients'' wording in "text" differs; calls to Alibaba Cloud''s China site then carry only the variables of approved_text; empty = the same as "text"':
  name: 实际过审的内容
  text: '客户端的措辞（`text`）与审核通过的内容不同时，在这里填写后者。调用阿里云中国站时，就只传 `approved_text` 中的变量。留空表示与 `text` 相同。'
'the names that Alibaba Cloud''s China site has for variables, as in {place: site}; the other settings and the clients use the names in "text"':
  name: 变量名映射
  text: '变量在阿里云中国站的名称，如 `{place: site}`。其他配置项和客户端仍使用 `text` 中的名称。'
'code under which dedupe remembers the messages; a return to a former template sets it; empty = the first code that the template has replaced, or else its own':
  name: 去重所用的模板编号
  text: '`dedupe` 用这个编号记住短信。换回旧模板时会自动设置。留空则使用该模板替换过的第一个编号；没有替换过，就使用它自己的编号。'
'the template''s class (message category)':
  name: 模板的类别
  text: '模板属于哪个类别（短信类型）。'
'rules by variable name; a variable without a rule gets the defaults':
  name: 变量规则
  text: '按变量名设置的规则。没有规则的变量使用默认值。'
'any (default), digits, alnum, number, decimal, time, phone, name, free, or an attribute of Alibaba Cloud The manual''s page "Templates" explains each, under "Variables".':
  name: 变量类型
  text: |-
    `any`、`digits`、`alnum`、`number`、`decimal`、`time`、`phone`、`name`、`free`，或者阿里云的某个变量属性。

    各个取值的含义见“模板”页的[“变量”](templates.md#variables)一节。
'minimum length in characters; default 1':
  name: 变量的最小长度
  text: '按字符计。'
'maximum length in characters; default 35, or 1000 with "kind: free"':
  name: 变量的最大长度
  text: '按字符计。设置了 `kind: free` 时，默认值是 1000。'
'shorten free text that would be refused: remove addresses, emoji and symbols such as 【】 and →, then truncate the rest to max':
  name: 自动截短变量
  text: '截短本来会被拒绝的自由文本：先去掉网址等地址、表情以及【】、→ 之类的符号，再把剩下的内容截到 `max`。'
'apply the class''s phone_limits to this template; default true':
  name: 模板是否受频率限制
  text: '所属类别的 `phone_limits` 是否对这个模板生效。'
'allowed destinations: mainland, international or any; empty = the setting of the class':
  name: 模板的发送范围
  text: '允许发往哪里：`mainland`（中国内地）、`international`（国际及港澳台）或 `any`（不限）。留空则使用所属类别的设置。'
'the same template at Tencent Cloud; routes of kind tencent need it':
  name: 腾讯云的对应模板
  text: '同一个模板在腾讯云的信息。`tencent` 类型的通道需要它。'
'the provider''s template ID; empty = the provider does not have the template':
  name: 腾讯云的模板 ID
  text: '留空表示该服务商没有这个模板。'
'content that this provider has approved, used by the lint checks; Tencent''s variables are {1}, {2} and so on; empty = the template''s text':
  name: 腾讯云过审的内容
  text: '该服务商审核通过的内容，用于模板检查（lint）。腾讯云的变量写成 `{1}`、`{2}` 等。留空表示与模板的 `text` 相同。'
'only for Tencent: names of the template''s variables that fill {1}, {2} and so on; empty = their order in text, or in approved_text if Tencent has that wording':
  name: 腾讯云的变量顺序
  text: '只用于腾讯云：依次填入 `{1}`、`{2}` 等位置的变量名。留空则按变量在 `text` 中的顺序；如果腾讯云的措辞与 `approved_text` 相同，则按其中的顺序。'
'signature to use at the provider; empty = the message''s signature':
  name: 在该服务商使用的签名
  text: '留空则使用短信本身的签名。'
'the same template at Alibaba Cloud''s international site; routes of kind aliyun-intl need it only for mainland numbers':
  name: 阿里云国际站的对应模板
  text: '同一个模板在阿里云国际站的信息。`aliyun-intl` 类型的通道只在发往中国内地号码时需要它。'
'the provider''s template ID, such as SMS_1234567; empty = the provider does not have the template':
  name: 国际站的模板 ID
  text: '如 `SMS_1234567`。留空表示该服务商没有这个模板。'
'content that this provider has approved, used by the lint checks; empty = the template''s text':
  name: 国际站过审的内容
  text: '该服务商审核通过的内容，用于模板检查（lint）。留空表示与模板的 `text` 相同。'

# policy.yaml: former_templates
'retired TemplateCodes that queued messages or clients still name, each with its replacement; empty = none':
  name: 旧模板
  text: '已经停用、但排队中的短信或客户端仍在引用的 TemplateCode，以及各自的替代模板。留空表示没有。'
'retired TemplateCode; it must not be in "templates"':
  name: 停用的模板编号
  text: '旧的 TemplateCode，不能出现在 `templates` 中。'
'TemplateCode that is sent instead; it must be in "templates", with the same text, class and numbers':
  name: 实际发送的模板
  text: '用来替代的 TemplateCode，必须在 `templates` 中，而且 `text`、`class` 和 `numbers` 都相同。'
'refuse calls that name this code with values, because its variables have the names in "text" with other meanings; a replacement or rollback sets it':
  name: 变量名有歧义
  text: '拒绝指定这个编号并直接传变量值的调用，因为它的变量与 `text` 中的变量同名，含义却不同。更换模板或回滚时会自动设置。'

# policy.yaml: classes
'traffic classes by name; the four built-in classes always exist You can override individual settings or add classes.':
  name: 类别
  text: |-
    按名称列出的短信类别。四个内置类别始终存在。

    您可以覆盖其中个别配置项，也可以增加类别。
'time after which an unsent message expires; default 24h':
  name: 短信有效期（过期时间）
  text: '短信过了这么久还没有发出，就会过期。验证码有效期在 `otp` 类别下设置。'
'action if a message remains uncertain (possibly sent by an API call): "resend" (default) = send the message again; "report" = report its state as unknown':
  name: 待核实短信的处理方式
  text: '短信一直处于待核实状态（API 调用可能已经把它发出）时：`resend` 表示重新发送；`report` 表示报告为结果未知。'
'how long to wait for the outcome of an uncertain call before on_uncertain applies; default 5m':
  name: 核实结果的等待时间
  text: '一次调用待核实时，最多等待它的结果多久，之后按 `on_uncertain` 处理。'
'frequency limits per phone number; empty = none':
  name: 单个号码的频率限制（频控）
  text: '同一号码每分钟、每小时或每天接收短信的条数上限。留空表示不限。'
'the window: minute or hour (by the clock, so two codes can be seconds apart), or day (the last 24 hours)':
  name: 频控的统计周期
  text: '`minute` 或 `hour`（按时钟的整分、整点划分，所以两条验证码可能只隔几秒），或者 `day`（最近 24 小时）。'
'maximum number of messages in the window':
  name: 频控的条数上限
  text: '一个周期内最多多少条短信。'
'send these messages before the messages of non-urgent classes':
  name: 紧急（优先发送）
  text: '这类短信先于非紧急类别的短信发送。'
'scope of phone_limits: "sign" (default) = count per signature; "template" = count per signature and template':
  name: 频控的统计维度
  text: '`phone_limits` 如何计数：`sign` 表示按签名分别计数；`template` 表示按签名和模板分别计数。'
'maximum number of messages in one API call, 1 to 100; default 1 (Batching delays messages, and one bad message can make the whole batch uncertain. Do not batch one-time codes.)':
  name: 批量大小（每批条数）
  text: |-
    一次 API 调用最多包含多少条短信，范围是 1 到 100。

    合批会使短信延迟，而且一条有问题的短信就可能让整批变成待核实。不要对验证码合批。
'how long a message waits for its batch to fill while another batch call is in progress; default 50ms':
  name: 合批的等待时间
  text: '另一个批量调用正在进行时，短信最多等待多久来凑满一批。'
'always wait for resend_after before resending the messages of a rejected batch; default false (Otherwise, a class with "on_uncertain: resend" resends them as soon as the API shows that they were not sent.)':
  name: 整批被拒后延迟重发
  text: |-
    批量调用被拒绝后，总是等满 `resend_after` 再重发其中的短信。

    否则，对于设置了 `on_uncertain: resend` 的类别，只要 API 表明这些短信没有发出，就立即重发。
'cancel an unsent message once the API has accepted a newer one with the same account, template and recipient; default false (Its receipt says DELETED, err 093. Leave this off if two codes for one recipient can be valid together.)':
  name: 只发最新的一条
  text: |-
    如果 API 已经接受了账号、模板和接收号码都相同的较新短信，就撤销还没有发出的旧短信。

    旧短信的回执是 DELETED，err 为 093。如果同一个人的两个验证码可以同时有效，请不要开启。
'sending hours, such as "08:00-20:00" (UTC+8); empty = always':
  name: 发送时段（夜间免打扰）
  text: '允许发送的时间段，按北京时间，如 `"08:00-20:00"`。其余时间（如晚上）不发短信。留空表示全天。'
'effect of waiting for the sending hours: "extend" (default) = the waiting time is added to the validity; "count" = the validity is not extended (Only the first wait extends the validity, and never in an urgent class. An account''s validity and the ESME''s validity_period are not extended. With "count", a promotional message that the API rejects at night is not retried.)':
  name: 等待期间是否顺延有效期
  text: |-
    短信等待发送时段开始时：`extend` 表示有效期按等待的时间顺延；`count` 表示不顺延。

    只有第一次等待会顺延，紧急类别从不顺延。账号的 `validity` 和客户端的 validity_period 也不会顺延。设为 `count` 时，夜间被 API 拒绝的推广短信不会重试。
'action when a per-number limit or the sending hours would delay a message beyond its validity: "end" (default) = fail it immediately; "wait" = wait until it expires':
  name: 来不及发送时的处理方式
  text: '单个号码的频率限制或发送时段会把短信推迟到有效期之后时：`end` 表示立即失败；`wait` 表示一直等到过期。'
'allowed destinations: mainland, international or any; default mainland, but international in the class of that name (Other destinations are refused with ESME_RINVDSTADR.)':
  name: 类别的发送范围
  text: |-
    允许发往哪里：`mainland`（中国内地）、`international`（国际及港澳台）或 `any`（不限）。`international` 类别的默认值是 `international`。

    发往其他地方的短信会被拒绝，状态码是 ESME_RINVDSTADR。
'action when no provider account has the template and signature: "park" (default) = accept the message and let it wait; "refuse" = refuse it (See "sync". A refusal has the status ESME_RINVDFTMSGID. Messages that are already accepted always wait until they can be sent or expire.)':
  name: 模板或签名失效时的处理方式
  text: |-
    所有云账号都没有这个模板和签名时：`park` 表示受理短信并让它等待；`refuse` 表示拒绝。

    另见 `sync`。拒绝时的状态码是 ESME_RINVDFTMSGID。已受理的短信总是继续等待，直到可以发送或过期。
'price of one segment, in any currency; 0 = costs are not counted':
  name: 类别的单价
  text: '拆分后每一条的价格，币种不限。0 表示不统计费用。'

# policy.yaml: routes
'connections to the providers that send the messages (see routes.md)':
  name: 通道列表
  text: '到各家短信服务商的连接，见[通道](routes.md)。'
'unique name, used in accounts, metrics and logs':
  name: 通道名称
  text: '唯一的名称，用在账号、指标和日志中。'
'dysmsapi (default) for Alibaba Cloud''s API, aliyun-intl for its international site, tencent for Tencent Cloud, or smpp for an upstream SMSC':
  name: 通道类型
  text: '`dysmsapi` 是阿里云的 API，`aliyun-intl` 是阿里云国际站，`tencent` 是腾讯云，`smpp` 是上游短信中心。'
'host[:port] of the provider; default dysmsapi.aliyuncs.com (If omitted, a route of kind tencent uses sms.tencentcloudapi.com, and one of kind aliyun-intl uses dysmsapi.ap-southeast-1.aliyuncs.com.)':
  name: 服务商的接入点（接口地址）
  text: |-
    格式是 `host[:port]`。

    不设置时，`tencent` 类型的通道使用 `sms.tencentcloudapi.com`，`aliyun-intl` 类型的通道使用 `dysmsapi.ap-southeast-1.aliyuncs.com`。
'use HTTP instead of HTTPS (only for simulators)':
  name: 不加密连接
  text: '使用 HTTP 而不是 HTTPS，仅用于模拟器。'
'name of an entry under "credentials" in the node configuration; default "default"':
  name: 使用的凭据
  text: '节点配置中 `credentials` 下某个条目的名称。'
'maximum API calls per second in the whole cluster; default 1000 (On a route of kind smpp, always set it to the TPS in your contract with the SMSC.)':
  name: 通道的每秒调用次数上限
  text: |-
    整个集群每秒最多调用多少次 API，即通道的速率。

    `smpp` 类型的通道务必把它设为与短信中心约定的 TPS。
'maximum number of concurrent calls; default 64':
  name: 最大并发数
  text: '最多可以同时进行多少个调用，相当于发送线程数。调高之前，请先了解[它的代价](measurements.md#more-workers)。'
'maximum status queries per second for messages without a delivery report; default 200 (If omitted, a route of kind tencent or smpp uses 20. For the times of these queries, see "Polling" in start.md.)':
  name: 主动查询（轮询）的频率上限
  text: |-
    对还没有状态报告的短信，每秒最多查询多少次。

    不设置时，`tencent` 和 `smpp` 类型的通道使用 20。查询的时间安排见[“主动查询”](start.md#polling)。
'timeout of one call; default 5s':
  name: 调用的超时时间（请求超时）
  text: '一次 API 调用的超时时间。'
'your name for the route''s account at the provider; empty = the name of the credentials (An account error is, for example, an unpaid bill. If calls for different phone numbers get such errors, the circuit breakers of all the account''s routes open. To change the account or kind, see "Several cloud accounts" in routes.md.)':
  name: 所属的云账号
  text: |-
    您给该通道的云账号起的名称。留空则使用凭据的名称。

    欠费等属于云账号错误。如果发给不同号码的调用都遇到这类错误，该云账号的所有通道都会熔断。修改 `account` 或 `kind` 的方法见[多个云账号](routes.md#several-cloud-accounts)。
'messages use the healthy routes that have the lowest priority number; default 0':
  name: 通道优先级
  text: '短信走正常通道中这个数字最小的那些通道。'
'share of the calls among routes of equal priority; default 1':
  name: 通道权重
  text: '优先级相同的通道按权重分担调用。'
'TemplateCodes that this route can send; empty = all':
  name: 通道支持的模板
  text: '该通道可以发送的 TemplateCode。留空表示全部。'
'SignNames that this route can send; empty = all':
  name: 通道支持的签名
  text: '该通道可以发送的 SignName。留空表示全部。'
'country codes or longer prefixes that this route can send to, such as "+852"; empty = all':
  name: 通道支持的国家和地区
  text: '该通道可以发往的国家码或更长的号码前缀，如 `"+852"`。留空表示全部。'
'use this route only for ESME accounts that list it in "route" or "routes"':
  name: 专用通道
  text: '只有在 `route` 或 `routes` 中列出了该通道的账号，才会使用它。'
'fixed percentage of the messages that this route gets, regardless of priority and weight; empty = no fixed share':
  name: 固定的分流比例
  text: '该通道固定分得百分之多少的短信，不受优先级和权重影响。留空表示没有固定比例。'
'price of one segment on this route; 0 = the cost of the template''s class':
  name: 通道的单价
  text: '拆分后每一条在该通道上的价格。0 表示使用模板所属类别的 `cost`。'
'stop all routes of the Alibaba Cloud account after one account error, instead of waiting for errors with different phone numbers':
  name: 云账号出错时立即熔断
  text: '只要出现一次云账号错误，就停用该阿里云账号的所有通道，而不等到不同号码都出错。'
'settings for a route of kind smpp':
  name: 上游短信中心的参数
  text: '`smpp` 类型通道的配置项。'
'connect with TLS; the server''s certificate must match the endpoint''s host, or be in ca_file; default false':
  name: 加密连接上游
  text: '使用 TLS 连接。服务端证书必须与 `endpoint` 的主机名相符，或者包含在 `ca_file` 中。'
'system_type of the bind, up to 12 characters':
  name: 系统类型
  text: '绑定时使用的 system_type，最多 12 个字符。'
'interval between enquire_link requests; default 30s':
  name: 上游连接的心跳间隔
  text: '每隔多久发送一次 enquire_link。'
'alphabet of data_coding 0 at the upstream SMSC: gsm (default), ascii, latin1, utf8, gbk':
  name: 上游的默认字符集
  text: '上游短信中心对 data_coding 0 使用的字符集：`gsm`、`ascii`、`latin1`、`utf8` 或 `gbk`。'
'how to send a message that is too long for one submit_sm: parts (default), or payload (in message_payload)':
  name: 向上游提交长短信的方式
  text: '一个 submit_sm 放不下时：`parts` 表示分段提交；`payload` 表示放在 message_payload 中。'
'source_addr for all messages on this route; empty = as submitted':
  name: 源号码（主叫号码）
  text: '该通道所有短信使用的 source_addr。留空则沿用客户端提交的值。'
'"as_is" (default) = leave the text unchanged; "front" = prepend 【SignName】 unless the text starts with 【 or ends with 】, even for a label such as 【告警】':
  name: 自动加签名（签名前置）
  text: '`as_is` 表示不改动内容；`front` 表示在开头加上【签名】。内容以【开头或以】结尾时不加，即使那只是【告警】这样的标签。'
'format of the message_id in upstream receipts: "same" (default) = as in submit_sm_resp; "decimal" = decimal, while submit_sm_resp uses hexadecimal; "hex" = hexadecimal, while submit_sm_resp uses decimal':
  name: 上游回执中 ID 的进制
  text: '上游回执中 message_id 的格式：`same` 表示与 submit_sm_resp 相同；`decimal` 表示回执用十进制，而 submit_sm_resp 用十六进制；`hex` 表示回执用十六进制，而 submit_sm_resp 用十进制。'
'forward the parts of a concatenated incoming message without a prefix such as "(1/2) "':
  name: 上行分段不加序号
  text: '转发上行长短信的各个分段时，不加“(1/2) ”这样的前缀。'
'settings for a route of kind tencent':
  name: 腾讯云的参数
  text: '`tencent` 类型通道的配置项。'
'SdkAppId of the SMS application; required':
  name: 腾讯云的应用 ID
  text: '短信应用的 SdkAppId，必填。'
'region of the API; empty = ap-guangzhou':
  name: 腾讯云的地域
  text: 'API 所在的地域。留空表示 `ap-guangzhou`。'
'sender ID for numbers outside the mainland; empty = Tencent''s shared sender ID':
  name: 腾讯云国际短信的 Sender ID
  text: '发往中国内地以外的号码时使用。留空则使用腾讯云的公共 Sender ID。'
'read delivery reports and replies from Tencent''s queues, which Tencent must enable; false = Tencent pushes them':
  name: 拉取腾讯云的状态报告
  text: '从腾讯云的队列拉取状态报告和回复，需要先请腾讯云开通。`false` 表示由腾讯云推送。'
'settings for a route of kind aliyun-intl':
  name: 阿里云国际站的参数
  text: '`aliyun-intl` 类型通道的配置项。'
'sender ID for numbers outside the mainland: up to 11 characters, or up to 15 digits; empty = Alibaba Cloud chooses one':
  name: 国际站的 Sender ID
  text: '发往中国内地以外的号码时使用，最多 11 个字符或 15 位数字。留空则由阿里云选择。'
'pass each message''s remaining validity as ValidityPeriod, for numbers outside the mainland':
  name: 向国际站传递有效期
  text: '发往中国内地以外的号码时，把短信剩余的有效期作为 ValidityPeriod 传给服务商。'

# policy.yaml: caps
'volume limits on accepted messages by phone number prefix, template or account; empty = none Messages above a cap are refused with ESME_RTHROTTLED. All matching messages share one counter. A cap with a template does not count concatenated messages, because their template is known only after reassembly.':
  name: 总量限制
  text: |-
    按号段、模板或账号限制受理的短信量。留空表示不限。

    超出限制的短信会被拒绝，状态码是 ESME_RTHROTTLED。所有符合条件的短信共用一个计数器。指定了模板的总量限制不统计长短信，因为长短信要等合并之后才知道模板。
'unique name, used in metrics and logs':
  name: 名称
  text: '唯一的名称，用在指标和日志中。'
'phone number prefix with country code, such as "+86139"; empty = all numbers':
  name: 限制的号段
  text: '带国家码的号码前缀，如 `"+86139"`。留空表示全部号码。'
'TemplateCode that the cap applies to; empty = all templates together':
  name: 限制的模板
  text: '该总量限制针对的 TemplateCode。留空表示所有模板合计。'
'system_id that the cap applies to; empty = all accounts together':
  name: 限制的账号
  text: '该总量限制针对的 system_id。留空表示所有账号合计。'
'the window: minute, hour or day':
  name: 总量的统计周期
  text: '`minute`、`hour` 或 `day`。'
'maximum number of messages in the window; each part of a concatenated message counts as one':
  name: 总量的条数上限
  text: '一个周期内最多多少条短信。长短信的每个分段各算一条。'

# policy.yaml: sync
'periodic check that Alibaba Cloud still approves the templates and signatures of the policy See "Withdrawn templates" in replace.md.':
  name: 同步审核状态
  text: |-
    定期检查策略中的模板和签名在阿里云是否仍然是审核通过的状态。

    见[失效的模板](replace.md#withdrawn-templates)。
'how often templates and signatures are fetched; 0 = never; default 10m':
  name: 模板和签名的同步间隔
  text: '每隔多久拉取一次模板和签名。0 表示从不拉取。'

# policy.yaml: refuse_traditional
'refuse all traditional Chinese characters in variables, because the API does not document which ones it rejects (Rare characters in personal names may be mistaken for traditional characters.)':
  name: 拒绝繁体字
  text: |-
    变量中只要有繁体字就拒绝，因为 API 的文档没有说明它会拒绝哪些字。

    人名中的生僻字可能被误判为繁体字。

# policy.yaml: queues
'message queues to read delivery reports and incoming messages from; empty = reports are pushed or polled If a report arrives both by push and from a queue, the second copy is ignored.':
  name: 消息队列列表
  text: |-
    从这些消息队列读取状态报告和上行短信。留空表示状态报告靠推送或主动查询获得。

    同一份状态报告如果既被推送、又出现在队列中，后到的那一份会被忽略。
'name of the queue of delivery reports (SmsReport), as the console shows it; empty = none':
  name: 状态报告的队列名称
  text: 'SmsReport 队列的名称，以阿里云控制台显示的为准。留空表示没有。'
'name of the queue of incoming messages (SmsUp); empty = none':
  name: 上行短信的队列名称
  text: 'SmsUp 队列的名称。留空表示没有。'
'host[:port] of the message service; default 1943695596114318.mns.cn-hangzhou.aliyuncs.com':
  name: 消息服务的接入点
  text: '格式是 `host[:port]`。'
'host[:port] of the service that issues temporary credentials for the queues; default dybaseapi.aliyuncs.com':
  name: 队列临时凭据的接入点
  text: '为队列签发临时凭据的服务，格式是 `host[:port]`。'
'number of concurrent long polls per queue; default 8':
  name: 队列的消费并发数
  text: '每个队列同时进行多少个长轮询。'

# policy.yaml: dialects
'emulations of other gateways'' send URLs, served by the HTTP API; empty = none':
  name: 兼容接口列表
  text: '模仿其他网关的发送 URL，由 HTTP 接口的端口提供。留空表示没有。'
'unique name, which accounts list in "dialects"':
  name: 兼容接口的名称
  text: '唯一的名称，账号在 `dialects` 中引用它。'
'built-in dialect that supplies all other settings: kannel, jasmin or alertmanager; empty = none':
  name: 内置的兼容接口
  text: '其余配置项都取自这个内置的兼容接口：`kannel`、`jasmin` 或 `alertmanager`。留空表示不使用。'
'path of the URL, other than /api/ and /readyz, and outside /api/sms/ and /api/manual/; required unless "like" supplies it':
  name: 兼容接口的路径
  text: 'URL 的路径，不能是 `/api/` 或 `/readyz`，也不能在 `/api/sms/` 和 `/api/manual/` 之下。除非 `like` 已经提供，否则必填。'
'system_id for callers that send only an API key; empty = the request specifies the account':
  name: 兼容接口的固定账号
  text: '调用方只传 API 密钥时使用的 system_id。留空表示由请求指定账号。'
'the caller''s field names':
  name: 字段映射（参数名）
  text: '调用方使用的字段名。'
'field with the account''s system_id; empty = account':
  name: 账号字段
  text: '哪个字段是账号的 system_id。留空表示 `account`。'
'field with the account''s password; empty = password':
  name: 密码字段
  text: '哪个字段是账号的密码。留空表示 `password`。'
'field with the phone numbers, separated by commas or semicolons; empty = phone':
  name: 手机号字段
  text: '哪个字段是手机号，多个号码用逗号或分号分隔。留空表示 `phone`。'
'field with the message text; empty = content':
  name: 内容字段
  text: '哪个字段是短信内容。留空表示 `content`。'
'field with the caller''s unique message reference; empty = none':
  name: 流水号字段
  text: '哪个字段是调用方给短信的唯一编号。留空表示没有。'
'a request that sets one of these fields is refused; other unknown fields are ignored':
  name: 必须为空的字段
  text: '请求中这些字段只要有值，就会被拒绝。其他未知字段会被忽略。'
'charset of requests and responses: utf8 or gbk; empty = utf8':
  name: 兼容接口的字符集
  text: '请求和响应的编码：`utf8` 或 `gbk`。留空表示 `utf8`。'
'the response, with the variables ${id}, ${code}, ${message} and ${count}':
  name: 响应格式（返回值）
  text: '响应中可以使用变量 `${id}`、`${code}`、`${message}` 和 `${count}`。'
'Content-Type, which also decides how variables are escaped; empty = text/plain':
  name: 响应的 Content-Type
  text: '它也决定变量如何转义。留空表示 `text/plain`。'
'body if at least one number is accepted; empty = ${id}':
  name: 成功时的响应体
  text: '至少有一个号码被受理时返回。留空表示 `${id}`。'
'body of a refusal; empty = ${message}':
  name: 拒绝时的响应体
  text: '留空表示 `${message}`。'
'HTTP status, also for refusals; 0 = the statuses of the HTTP API':
  name: 固定的 HTTP 状态码
  text: '拒绝时也返回这个状态码。0 表示与 HTTP 接口的状态码相同。'
'the caller urlencodes the text before it builds the request, so decode the text once more':
  name: 二次 URL 解码
  text: '调用方在组装请求之前已经对内容做过一次 URL 编码，所以要多解码一次。'

# policy.yaml: strict_lockout
'during a lockout after too many wrong passwords, refuse binds immediately; the correct password then works only from addresses that have used it before':
  name: 严格锁定
  text: '因密码错误次数过多而锁定期间，立即拒绝绑定。此时即使密码正确，也只有以前用过该密码的地址才能绑定。'

# policy.yaml: idle_metrics
'export each account''s submit and result counters with the value 0 at startup; by default, only results and accepted submits start at 0, and only with at most 100 accounts':
  name: 指标预先置零
  text: '启动时就以 0 值导出每个账号的提交计数器和结果计数器。默认只有结果和已受理的提交从 0 开始，而且仅限账号不超过 100 个的情况。'

# policy.yaml: currency
'currency of costs and budgets in the console, such as CNY or ¥; empty = none is shown':
  name: 币种（货币单位）
  text: '控制台中费用和预算的币种，如 `CNY` 或 `¥`。留空表示不显示。'

# policy.yaml: reconcile
'time of day (UTC+8) after which the previous day''s message counts are compared with Alibaba Cloud''s statistics; empty = never The AccessKey needs permission for QuerySendStatistics. Differences appear in a metric, the log and `smppctl reconcile`.':
  name: 每日对账的时间
  text: |-
    每天过了这个时间（北京时间），就把前一天的短信条数与阿里云的统计核对。留空表示不对账。

    AccessKey 需要 QuerySendStatistics 的权限。差异会体现在指标、日志和 `smppctl reconcile` 中。

# policy.yaml: traces
'sampling of OpenTelemetry traces; the nodes also need traces.endpoint':
  name: 链路追踪的采样
  text: 'OpenTelemetry 链路的采样设置。各节点还需要设置 `traces.endpoint`。'
'percentage of all messages that are traced; 0 = none':
  name: 链路追踪的采样率
  text: '追踪全部短信中的百分之多少。0 表示不追踪。'
'how many messages per second may join a client-initiated trace, per account and node; 0 = none':
  name: 加入客户端链路的速率上限
  text: '每个账号在每个节点上，每秒最多有多少条短信可以加入客户端发起的链路。0 表示都不加入。'

# policy.yaml: outcomes
'overrides for the API''s error codes (a key such as "isp." matches a prefix); `smppctl outcomes` prints the built-in table "class" decides the next step. Use the first four values only if the code proves that the message was not sent. retry retry after a backoff throttle retry, and slow the route down account retry through another Alibaba Cloud account, if possible phone retry in the next hour permanent fail the message uncertain query the API to learn whether the message was sent If several codes have the same "err" value, they all use the "status" of the first code.':
  name: 自定义返回码的处理方式（错误码映射）
  text: |-
    覆盖对 API 错误码的内置处理。`isp.` 这样的键按前缀匹配。`smppctl outcomes` 可以打印内置的对照表。

    `class` 决定下一步怎么做。只有该错误码能证明短信没有发出时，才可以使用前四个值。

    | 取值 | 下一步 |
    | --- | --- |
    | `retry` | 退避一段时间后重试 |
    | `throttle` | 重试，并降低通道的速率 |
    | `account` | 尽量换一个阿里云账号重试 |
    | `phone` | 到下一个小时再重试 |
    | `permanent` | 短信失败 |
    | `uncertain` | 向 API 查询短信是否已经发出 |

    如果多个错误码的 `err` 相同，它们都使用第一个错误码的 `status`。
'retry, throttle, permanent, account, phone or uncertain; empty = the built-in value':
  name: 返回码的处理方式
  text: '`retry`、`throttle`、`permanent`、`account`、`phone` 或 `uncertain`。留空则使用内置的值。'
'command_status for accounts with "ack: submitted", such as ESME_RSUBMITFAIL; empty = the built-in value':
  name: 返回给客户端的状态码
  text: '设置了 `ack: submitted` 的账号收到的 command_status，如 ESME_RSUBMITFAIL。留空则使用内置的值。'
'stat field of the receipt: REJECTD, UNDELIV, EXPIRED, UNKNOWN or DELETED; empty = the built-in value':
  name: 回执的 stat 字段
  text: 'REJECTD、UNDELIV、EXPIRED、UNKNOWN 或 DELETED。留空则使用内置的值。'
'err field of the receipt, 3 letters or digits; empty = the built-in value':
  name: 回执的 err 字段
  text: '3 个字母或数字。留空则使用内置的值。'
