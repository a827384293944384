# smppctl send --list. Its formats are in phrases/list.yaml.
list.question: ["Send {1} messages?", "是否发送 {1} 条短信？"]
list.question.one: ["Send 1 message?", "是否发送 1 条短信？"]
list.also: ["; {1}", "；{1}"]

# These sentences precede an English error.
list.wrong_flags: ["--list needs --account, and excludes --phone, --addr, --from, --ucs2 and --cmpp.", "--list 需要 --account，且不能与 --phone、--addr、--from、--ucs2 或 --cmpp 同时使用。"]
list.unreadable: ["The list cannot be read.", "无法读取名单文件。"]
list.no_progress_file: ["The progress file cannot be written, so sending has stopped.", "无法写入进度文件，已停止发送。"]
list.no_failures_file: ["The file of failed lines cannot be written.", "无法保存失败的行。"]
list.no_results_file: ["The file of results cannot be written.", "无法保存结果文件。"]
list.answer.ESME_RINVPASWD: ["The account or the password is wrong.", "账号或密码错误。"]
list.answer.ESME_RUNKNOWNERR: ["The result is unknown, so the message may have been accepted.", "结果未知，短信可能已被受理。"]
