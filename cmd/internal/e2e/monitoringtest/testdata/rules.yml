# Input for "promtool test rules". Each series has one value per minute.
rule_files: [../../../../../configs/alerts.yml]
tests:
  - name: joined texts match no template, although their parts were accepted
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_submitted_messages_total{account="a"}', values: 0+30x20}
      - {series: 'smppbridge_bridge_refused_texts_total{account="a"}', values: 0+10x20}
      - {series: 'smppbridge_bridge_submitted_messages_total{account="keeps"}', values: 0+30x20}
      - {series: 'smppbridge_bridge_unmatched_total{account="keeps"}', values: 0+10x20}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeTextsUnmatched",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
  - name: the first failures create their series
    interval: 1m
    input_series:
      - {series: 'up{job="smppbridge"}', values: 1x10}
      - {series: 'smppbridge_bridge_template_results_total{template="T",state="failed",error="032"}', values: _x7 9x3}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeTemplateBlocked",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{}', value: 1}]
  - name: reports match no message, and a known address uses an unknown system_id
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_unmatched_reports', values: 19x14 20x15}
      - {series: 'smppbridge_bridge_unknown_logins_total', values: 0x19 1x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"SmppbridgeReportsUnmatched|SmppbridgeUnknownAccount"})
        eval_time: 14m
        exp_samples: []
      - expr: count(ALERTS{alertname=~"SmppbridgeReportsUnmatched|SmppbridgeUnknownAccount",alertstate="firing"})
        eval_time: 27m
        exp_samples: [{labels: '{}', value: 2}]
  - name: a new Prometheus does not count old failures
    interval: 1m
    input_series:
      - {series: 'up{job="smppbridge"}', values: 1x10}
      - {series: 'smppbridge_bridge_template_results_total{template="T",state="failed",error="032"}', values: 9x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeTemplateBlocked",alertstate="firing"})
        eval_time: 3m
        exp_samples: []
  - name: 2 different phones of failed calls
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_outcomes_total{route="r",outcome="uncertain"}', values: 0+10x10}
      - {series: 'smppbridge_bridge_route_failed_phones{route="r"}', values: 2x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeRouteFails",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: 3 different phones of failed calls
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_outcomes_total{route="r",outcome="uncertain"}', values: 0+10x10}
      - {series: 'smppbridge_bridge_route_failed_phones{route="r"}', values: 3x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeRouteFails",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: losses count by the times of their calls, not of their reports
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_results_total{account="a",state="failed",error="120"}', values: 0+10x10}
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="lost_row"}', values: 9x10}
      - {series: 'smppbridge_bridge_recent_failures{account="b",kind="lost_row"}', values: 10x10}
      - {series: 'smppbridge_bridge_recent_failures{account="c",kind="lost"}', values: 10x10}
    promql_expr_test:
      - expr: count by (account) (ALERTS{alertname="SmppbridgeMessagesFail",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{account="b"}', value: 1}, {labels: '{account="c"}', value: 1}]
  - name: five phones in a row, and four
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="row_phones"}', values: 5x5}
      - {series: 'smppbridge_bridge_recent_failures{account="b",kind="row_phones"}', values: 4x5}
    promql_expr_test:
      - expr: count by (account) (ALERTS{alertname="SmppbridgeMessagesFail",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{labels: '{account="a"}', value: 1}]
  - name: five kept texts of a wait until they are sent; two nodes see the same four of b
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_kept_texts_untried{account="a"}', values: 5x5 0x5}
      - {series: 'smppbridge_bridge_kept_texts_untried{account="b",instance="1"}', values: 4x10}
      - {series: 'smppbridge_bridge_kept_texts_untried{account="b",instance="2"}', values: 4x10}
    alert_rule_test:
      - alertname: SmppbridgeTextsUnsent
        eval_time: 4m
        exp_alerts:
          - exp_labels: {account: a, severity: page}
            exp_annotations: {summary: '5 kept messages from a are still waiting to be resent.', runbook: 'configs/RUNBOOK.md#texts-unsent'}
      - alertname: SmppbridgeTextsUnsent
        eval_time: 8m
  - name: lost kept texts are named for a day, although a restart forgets them; the copies of b have failed
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_kept_texts_lost{account="a",tried="no"}', values: 5x30}
      - {series: 'smppbridge_bridge_kept_texts_loss_timestamp_seconds{account="a",tried="no"}', values: 1x30}
      - {series: 'smppbridge_bridge_kept_texts_lost{account="b",tried="yes"}', values: 12x30}
      - {series: 'smppbridge_bridge_kept_texts_loss_timestamp_seconds{account="b",tried="yes"}', values: 1x30}
      - {series: 'smppbridge_bridge_kept_texts_lost{account="c",tried="no"}', values: 4x30}
      - {series: 'smppbridge_bridge_kept_texts_loss_timestamp_seconds{account="c",tried="no"}', values: 1x30}
    promql_expr_test:
      - expr: count by (account, severity) (ALERTS{texts="lost",alertstate="firing"})
        eval_time: 23h59m
        exp_samples:
          - {labels: '{account="a",severity="page"}', value: 1}
          - {labels: '{account="a",severity="warn"}', value: 1}
          - {labels: '{account="b",severity="warn"}', value: 1}
          - {labels: '{account="c",severity="warn"}', value: 1}
      - expr: count(ALERTS{texts="lost"})
        eval_time: 24h2m
        exp_samples: []
  - name: one err 111 soon after a start is a warning for a day, although the node stops; other errs are none
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_failures_total{error="101"}', values: 0+1x10 stale}
      - {series: 'smppbridge_bridge_failures_total{error="111"}', values: 0x2 1x7 stale}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeSignatureUnregistered"})
        eval_time: 2m
        exp_samples: []
      - expr: count(ALERTS{alertname="SmppbridgeSignatureUnregistered",alertstate="firing",severity="warn"})
        eval_time: 3m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="SmppbridgeSignatureUnregistered",alertstate="firing",severity="warn"})
        eval_time: 24h
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="SmppbridgeSignatureUnregistered"})
        eval_time: 24h4m
        exp_samples: []
  - name: half of the reports lack, then most, then all
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_called_phones{report="missing"}', values: 10x30}
      - {series: 'smppbridge_bridge_called_phones{report="received"}', values: 10x9 9x20}
      - {series: 'smppbridge_bridge_unreported_phones', values: 0x19 10x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeReportsMissing"})
        eval_time: 9m
        exp_samples: []
      - expr: count(ALERTS{alertname="SmppbridgeReportsMissing",alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="SmppbridgeReportsMissing"})
        eval_time: 29m
        exp_samples: []
  - name: one account's window is full
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="window"}', values: 3x10}
      - {series: 'smppbridge_bridge_distinct_failures{account="a",kind="overload"}', values: 3x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeSubmitsRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: 2 different messages that find the bridge full
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_submits_total{account="a",status="ESME_RMSGQFUL"}', values: 0+10x10}
      - {series: 'smppbridge_bridge_distinct_failures{account="a",kind="overload"}', values: 2x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeSubmitsRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: 3 different messages that find the bridge full
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_submits_total{account="a",status="ESME_RMSGQFUL"}', values: 0+10x10}
      - {series: 'smppbridge_bridge_distinct_failures{account="a",kind="overload"}', values: 3x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeSubmitsRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: 9 different invalid messages
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_invalid_submits_total{account="a"}', values: 0+10x10}
      - {series: 'smppbridge_bridge_distinct_failures{account="a",kind="invalid"}', values: 9x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeAccountRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: 10 different invalid messages
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_invalid_submits_total{account="a"}', values: 0+10x10}
      - {series: 'smppbridge_bridge_distinct_failures{account="a",kind="invalid"}', values: 10x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeAccountRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: 2 failed calls in a row
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_route_failed_calls{route="r"}', values: 2x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeRouteFails",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: 3 failed calls in a row
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_route_failed_calls{route="r"}', values: 3x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeRouteFails",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: 9 overloaded submits in a row
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="overload"}', values: 9x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeSubmitsRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: 10 overloaded submits in a row
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="overload"}', values: 10x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeSubmitsRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: 9 phones without a report
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_unreported_phones', values: 9x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeNoReports",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: 10 phones without a report
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_unreported_phones', values: 10x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeNoReports",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: an open circuit makes few calls
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_route_circuit{route="r",state="closed"}', values: 1x5 0x5}
      - {series: 'smppbridge_bridge_outcomes_total{route="r",outcome="accepted"}', values: 0+600x5 3000x5}
      - {series: 'smppbridge_bridge_outcomes_total{route="r",outcome="retry"}', values: 0x5 5+1x5}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeRouteFails",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 1}]
  - name: an idle route has no message to close its circuit
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_route_circuit{route="r",state="closed"}', values: 0x10}
      - {series: 'smppbridge_bridge_outcomes_total{route="r",outcome="retry"}', values: 5x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeRouteFails",alertstate="firing"})
        eval_time: 9m
        exp_samples: []
  - name: the HTTP API answers 503
    interval: 1m
    input_series:
      - {series: 'smppbridge_api_requests_total{code="503"}', values: 0+9x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeHTTPErrors",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: a client has a wrong password
    interval: 1m
    input_series:
      - {series: 'smppbridge_api_access_refused_total{reason="password"}', values: 0+60x10}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeHTTPAccessRefused",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{}', value: 1}]
  - name: messages end without a report
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_results_total{account="a",state="unknown"}', values: 0+9x20}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeResultsUnknown",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 1}]
  - name: route r refuses one message and sends the others; route s has no balance
    interval: 1m
    input_series:
      - {series: 'smppbridge_aliyun_calls_total{route="r",code="isv.AMOUNT_NOT_ENOUGH"}', values: 0+2x10}
      - {series: 'smppbridge_bridge_outcomes_total{route="r",outcome="retry"}', values: 0+2x10}
      - {series: 'smppbridge_bridge_outcomes_total{route="r",outcome="accepted"}', values: 0+1x10}
      - {series: 'smppbridge_bridge_route_refused{route="r"}', values: 0x10}
      - {series: 'smppbridge_aliyun_calls_total{route="s",code="isv.AMOUNT_NOT_ENOUGH"}', values: 0+2x10}
      - {series: 'smppbridge_bridge_route_refused{route="s"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, route) (ALERTS{route!=""})
        eval_time: 9m
        exp_samples: [{labels: '{alertname="SmppbridgeRouteStopped",route="s"}', value: 1}]
  - name: a has some phones off; b has nearly all off; a carrier blocks the quiet c
    interval: 1m
    input_series:
      - {series: 'up{job="smppbridge"}', values: 1x30}
      - {series: 'smppbridge_bridge_results_total{account="a",state="failed",error="101"}', values: 0+3x10}
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="phone"}', values: 9x10}
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="new_message"}', values: 9x10}
      - {series: 'smppbridge_bridge_recent_failures{account="b",kind="phone"}', values: 10x10}
      - {series: 'smppbridge_bridge_recent_failures{account="c",kind="new_message"}', values: 10x10}
      - {series: 'smppbridge_bridge_last_failure_timestamp_seconds{account="c",kind="new_message"}', values: 1x10}
    promql_expr_test:
      - expr: count by (account) (ALERTS{alertname="SmppbridgeMessagesFail",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{labels: '{account="b"}', value: 1}, {labels: '{account="c"}', value: 1}]
      - expr: count by (account) (ALERTS{alertname="SmppbridgeMessagesFail",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{account="c"}', value: 1}]
  - name: refusals add up, and outlast a restart until a success or for a day
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="new_submit",instance="1"}', values: 5x5}
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="new_submit",instance="2"}', values: 5x5}
      - {series: 'smppbridge_bridge_last_failure_timestamp_seconds{account="a",kind="new_submit"}', values: -82800x5} # 23 hours ago
      - {series: 'smppbridge_bridge_recent_failures{account="b",kind="new_submit"}', values: 9x5}
      - {series: 'smppbridge_bridge_recent_failures{account="c",kind="login"}', values: 10x5}
      - {series: 'smppbridge_bridge_recent_failures{account="c",kind="any_login"}', values: 10x5}
      - {series: 'smppbridge_bridge_recent_failures{account="d",kind="any_login"}', values: 10x5}
      - {series: 'smppbridge_bridge_last_failure_timestamp_seconds{account="c",kind="login"}', values: 1x5}
      - {series: 'smppbridge_bridge_last_success_timestamp_seconds{account="c",kind="login"}', values: _x40 2400x5}
    promql_expr_test:
      - expr: count by (account) (ALERTS{alertname="SmppbridgeBindsRefused",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{labels: '{account="d"}', value: 1}]
      - expr: count by (account) (ALERTS{alertname="SmppbridgeAccountRefused",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{labels: '{account="a"}', value: 1}]
      - expr: count by (account) (ALERTS{alertname="SmppbridgeLoginsFail",alertstate="firing"})
        eval_time: 39m
        exp_samples: [{labels: '{account="c"}', value: 1}]
      - expr: count by (account) (ALERTS{alertname="SmppbridgeLoginsFail",alertstate="firing"})
        eval_time: 42m
        exp_samples: []
      - expr: count by (account) (ALERTS{alertname="SmppbridgeAccountRefused",alertstate="firing"})
        eval_time: 59m
        exp_samples: [{labels: '{account="a"}', value: 1}]
      - expr: count by (account) (ALERTS{alertname="SmppbridgeAccountRefused",alertstate="firing"})
        eval_time: 70m
        exp_samples: []
  - name: between two scrapes, most of a batch of a is refused, little of b, and all of c
    interval: 1m
    input_series:
      - {series: 'up{job="smppbridge"}', values: 1x30}
      - {series: 'smppbridge_bridge_invalid_submits_total{account="a"}', values: _x10 450x9}
      - {series: 'smppbridge_bridge_submits_total{account="a",status="ESME_ROK"}', values: _x10 50x9}
      - {series: 'smppbridge_bridge_invalid_submits_total{account="b"}', values: _x10 50x9}
      - {series: 'smppbridge_bridge_submits_total{account="b",status="ESME_ROK"}', values: _x10 450x9}
      - {series: 'smppbridge_bridge_invalid_submits_total{account="c"}', values: 1x9 500x9}
    promql_expr_test:
      - expr: count by (account) (ALERTS{alertname="SmppbridgeAccountRefused",alertstate="firing"})
        eval_time: 13m
        exp_samples: [{labels: '{account="a"}', value: 1}, {labels: '{account="c"}', value: 1}]
  - name: the balance stays empty across a long restart; then s sends, and t is removed
    interval: 1m
    input_series:
      - {series: 'smppbridge_aliyun_calls_total{route="r",code="isv.AMOUNT_NOT_ENOUGH"}', values: 0 1x9}
      - {series: 'smppbridge_aliyun_calls_total{route="s",code="isv.AMOUNT_NOT_ENOUGH"}', values: 0 1x9}
      - {series: 'smppbridge_aliyun_calls_total{route="t",code="isv.AMOUNT_NOT_ENOUGH"}', values: 0 1x9}
      - {series: 'smppbridge_bridge_route_circuit{route="r",state="closed"}', values: 1x10 _x30 1x60}
      - {series: 'smppbridge_bridge_route_circuit{route="s",state="closed"}', values: 1x10 _x30 1x60}
      - {series: 'smppbridge_bridge_route_circuit{route="t",state="closed"}', values: 1x10 _x30 1x20}
      - {series: 'smppbridge_bridge_route_refused{route="s"}', values: 1x10 _x50 0x40}
    promql_expr_test:
      - expr: count by (route) (ALERTS{alertname="SmppbridgeRouteStopped",alertstate="firing"})
        eval_time: 59m
        exp_samples: [{labels: '{route="r"}', value: 1}, {labels: '{route="s"}', value: 1}, {labels: '{route="t"}', value: 1}]
      - expr: count by (route) (ALERTS{alertname="SmppbridgeRouteStopped",alertstate="firing"})
        eval_time: 90m
        exp_samples: [{labels: '{route="r"}', value: 1}]
  - name: a wording of a and the long texts of b have changed; c has a few bad texts on each node
    interval: 1m
    input_series:
      - {series: 'smppbridge_bridge_recent_failures{account="a",kind="text"}', values: 10x5}
      - {series: 'smppbridge_bridge_recent_failures{account="b",kind="long_text"}', values: 10x5}
      - {series: 'smppbridge_bridge_recent_failures{account="c",kind="text",instance="1"}', values: 9x5}
      - {series: 'smppbridge_bridge_recent_failures{account="c",kind="text",instance="2"}', values: 9x5}
    promql_expr_test:
      - expr: count by (account) (ALERTS{alertname="SmppbridgeAccountRefused",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{labels: '{account="a"}', value: 1}, {labels: '{account="b"}', value: 1}]
  - name: a runbook link has only the newest URL, although the previous one was never marked as stale
    interval: 1m
    input_series:
      - {series: 'smppbridge:manual{instance="a",url="http://a/manual"}', values: 9e10}
      - {series: 'smppbridge_cluster_disk_free_bytes{instance="b"}', values: 8e10x3}
    alert_rule_test:
      - alertname: SmppbridgeNoLeader
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: page, cause: cluster}
            exp_annotations:
              summary: The cluster has no leader; no message is accepted or sent.
              runbook: http://b/manual/configs/RUNBOOK.md#no-leader
  - name: a scheduled backup is missing after 36 hours, until one succeeds
    interval: 1m
    input_series:
      - {series: 'smppbridge_backup_awaited_seconds{instance="a"}', values: 129000+60x19 0+60x10}
      - {series: 'smppbridge_backup_awaited_seconds{instance="b"}', values: 129000+60x19 0+60x10}
      - {series: 'smppbridge_backup_awaited_seconds{instance="not joined"}', values: 0x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname="SmppbridgeBackupOld"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="SmppbridgeBackupOld",alertstate="firing",severity="warn"})
        eval_time: 11m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count(ALERTS{alertname="SmppbridgeBackupOld"})
        eval_time: 21m
        exp_samples: []
