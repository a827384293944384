# The policy of the scene "shorten", without its accounts.
signatures: [速通银行]
templates:
  - {code: SMS_DONE, class: notice, text: "任务${job}执行成功。", vars: {job: {shorten: true}}}
  - {code: SMS_LATE, class: notice, text: "任务${job}延迟执行成功。", vars: {job: {shorten: true}}}
  - {code: SMS_FAILED, class: notice, text: "任务${job}未执行成功。"}
  - {code: SMS_ANY, class: notice, text: "${content}", vars: {content: {shorten: true}}}
routes:
  - {name: main, endpoint: "SIMULATOR", plain: true, timeout: 1m, workers: 8}
reconcile: ""
