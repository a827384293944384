# Example for Alertmanager 0.25 or later; see the manual's monitoring.md. Replace the upper-case values.
route:
  receiver: wecom # or dingtalk
  group_by: [cluster, alertname]
  # This delay lets a cause inhibit its consequences before they are sent.
  group_wait: 1m
  # A further alert of the same name, such as a second dead node, waits at most this long.
  group_interval: 5m
  repeat_interval: 4h

# An alert with the label cause=X inhibits the alerts that have X in their label "follows".
inhibit_rules:
  - {source_matchers: [cause="cluster"], target_matchers: ['follows=~".*cluster.*"'], equal: [cluster]}
  - {source_matchers: [cause="node"], target_matchers: ['follows=~".*node.*"'], equal: [cluster]}
  # Each of these causes has two rules, so that it does not hide the alerts of another route, template or node.
  - {source_matchers: [cause="account"], target_matchers: ['follows=~".*account.*"', route=""], equal: [cluster]}
  - {source_matchers: [cause="account"], target_matchers: ['follows=~".*account.*"'], equal: [cluster, route]}
  - {source_matchers: [cause="api"], target_matchers: ['follows=~".*api.*"', route=""], equal: [cluster]}
  - {source_matchers: [cause="api"], target_matchers: ['follows=~".*api.*"'], equal: [cluster, route]}
  - {source_matchers: [cause="template"], target_matchers: ['follows=~".*template.*"', template=""], equal: [cluster]}
  - {source_matchers: [cause="template"], target_matchers: ['follows=~".*template.*"'], equal: [cluster, template]}
  - {source_matchers: [cause="disk"], target_matchers: ['follows=~".*disk.*"', instance=""], equal: [cluster]}
  - {source_matchers: [cause="disk"], target_matchers: ['follows=~".*disk.*"'], equal: [cluster, instance]}

receivers:
  # A WeCom application. This file contains its secret, so only Alertmanager should be able to read it.
  - name: wecom
    wechat_configs:
      - api_url: https://qyapi.weixin.qq.com/cgi-bin/
        corp_id: CORP_ID
        agent_id: AGENT_ID
        api_secret: SECRET
        to_party: DEPARTMENT_ID
        send_resolved: true
        # WeCom limits the size of a message, so it lists at most five alerts.
        message: |-
          [{{ .Status }}] {{ .CommonLabels.alertname }} ({{ len .Alerts }}) {{ .CommonLabels.cluster }}
          {{ range $i, $a := or .Alerts.Firing .Alerts }}{{ if lt $i 5 }}{{ $a.Annotations.summary }}
          {{ end }}{{ end }}{{ (index .Alerts 0).Annotations.runbook }}

  # A DingTalk group robot, through the adapter prometheus-webhook-dingtalk.
  - name: dingtalk
    webhook_configs:
      - url: http://127.0.0.1:8060/dingtalk/smppbridge/send
        max_alerts: 5
