# Certificate and key files that a node cannot read, or reads only in part.
'%s, line %d: the PEM block is damaged or incomplete': '%s 第 %d 行：PEM 块已损坏或不完整'
'%s, line %d: the PEM block is damaged or is not a valid certificate (%s)': '%s 第 %d 行：PEM 块已损坏，或不是有效的证书（技术详情：%s）'
'%s is a Java keystore (JKS); convert it with `%s`, and use the new .cert.pem file for the certificates and the .key.pem file for the key. If OpenSSL 3 reports an unsupported algorithm, add -legacy to both openssl commands': '%s 是 Java 密钥库（JKS）。请用 `%s` 转换，然后把生成的 .cert.pem 文件用作证书，.key.pem 文件用作私钥。如果 OpenSSL 3 提示算法不受支持，请给两条 openssl 命令都加上 -legacy'
'%s is a PFX (PKCS #12) file; convert it with `%s`, and use the new .cert.pem file for the certificates and the .key.pem file for the key. If OpenSSL 3 reports an unsupported algorithm, add -legacy to both openssl commands': '%s 是 PFX（PKCS #12）文件。请用 `%s` 转换，然后把生成的 .cert.pem 文件用作证书，.key.pem 文件用作私钥。如果 OpenSSL 3 提示算法不受支持，请给两条 openssl 命令都加上 -legacy'
'%s is a private key in DER; convert it with `%s`, and use the new .pem file': '%s 是 DER 格式的私钥。请用 `%s` 转换，然后改用生成的 .pem 文件'
'the private key in %s is encrypted with a password; remove the password with `%s`, and set key_file to the new .pem file': '%s 中的私钥有密码保护。请用 `%s` 去除密码，然后把 key_file 设为生成的 .pem 文件'
