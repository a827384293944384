# The policy of one scene. The account has default settings. scene.go fills this in.
signatures: [速通银行]
templates:
  - {code: SMS_100000001, class: otp, text: "您的验证码是${code}，5分钟内有效，请勿泄露。", tencent: {id: "1000001"}}
  - {code: SMS_100000003, class: notice, text: "${content}", vars: {content: {kind: free, max: 1000}}}
routes:
  - name: simulator
    endpoint: "{{.Simulator}}"
    plain: true
{{- if .Tencent}}
    kind: tencent
    credentials: tencent
    tencent: {app_id: "1400000000"}
{{- end}}
accounts:
  - {system_id: test, password_hash: "{{.PasswordHash}}", sign_name: 速通银行}
