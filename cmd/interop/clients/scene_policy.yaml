# The policy of one scene. The account has default settings. scene.go fills this in.
signatures: [速通银行]
templates:
  - {code: SMS_100000003, class: notice, text: "${content}", vars: {content: {kind: free, max: 1000}}}
routes:
  - {name: simulator, endpoint: "{{.Simulator}}", plain: true}
accounts:
  - {system_id: test, password_hash: "{{.PasswordHash}}", sign_name: 速通银行}
