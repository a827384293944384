# The account has the login of kannel.conf's sendsms-user. sendsms.go fills this in.
signatures: [阿里云测试]
templates:
  - {code: SMS_100000003, class: notice, text: "${content}", vars: {content: {kind: free}}}
routes:
  - {name: simulator, endpoint: "{{.Simulator}}", plain: true}
dialects:
  - {name: kannel, like: kannel}
accounts:
  - {system_id: interop, password_hash: "{{.PasswordHash}}", sign_name: 阿里云测试, dialects: [kannel]}
