# The policy of the node behind HAProxy. Clients only bind to it. haproxy.go fills this in.
signatures: [测试]
templates:
  - {code: SMS_1, class: notice, text: "系统维护中。"}
routes:
  - {name: simulator, kind: dysmsapi, endpoint: "{{.Simulator}}", plain: true}
accounts:
  - {system_id: test, password_hash: "{{.PasswordHash}}", binds: 10, sign_name: 测试}
