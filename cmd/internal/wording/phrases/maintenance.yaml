# smppctl drain and undrain.
'%s; start or undrain another node first, or use --force': '%s；请先启动或恢复另一个节点，或加 --force 强制排空'
'%s is draining: %s': '%s 正在排空：%s'
'%d SMPP and %d HTTP connections': '%d 个 SMPP 连接，%d 个 HTTP 连接'
', still the leader': '，仍是主节点'
'%s was undrained or restarted before it was empty': '%s 在排空完成前已恢复服务或重启'
'%s is not empty yet: %s; the drain continues until `smppctl undrain`': '%s 尚未排空：%s；排空仍在继续，可用 smppctl undrain 取消'
'%s is empty. A restart or `smppctl undrain` makes it serve again.': '%s 已排空。重启或运行 smppctl undrain 即可恢复服务。'
'%s accepts connections.': '%s 已恢复接受连接。'

# loglevel.
'the node': '节点'
'%s logs at level %s': '%s 的日志级别为 %s'
' until %s (UTC+8), then at level %s': '，将于 %s (UTC+8) 恢复为 %s'

# journal.
"error\t%s": "错误\t%s"
"days\t%d%s": "天数\t%d%s"
', from %s to %s': '（%s 至 %s）'
"messages\t%d": "短信数\t%d"
"size\t%.1f MB, and %.1f MB wait for the import": "大小\t%.1f MB，另有 %.1f MB 等待导入"
"behind\t%.1f s": "滞后\t%.1f 秒"
"gaps\tnone": "缺失时段\t无"
"gap\t%s": "缺失时段\t%s"
'%s to %s (%s)': '%s 至 %s (%s)'
"damaged\t%s": "已损坏\t%s"
"node %s\tnot compared: %s": "节点 %s\t未比对：%s"
"node %s\tDIFFERS on %v": "节点 %s\t以下日期不一致：%v"
"node %s\tagrees; days compared: %d, gaps: %d": "节点 %s\t一致；已比对 %d 天，缺失 %d 个时段"
'smppctl: warning: the node''s journal has a gap from %s': 'smppctl: 警告：该节点缺少 %s 的短信记录'
'smppctl: warning: the backup''s file of %s was damaged, and was copied again': 'smppctl: 警告：备份中 %s 的文件已损坏，现已重新复制'
'smppctl: warning: older files may have messages that the node lacks, and were moved to %s': 'smppctl: 警告：旧文件中可能有该节点没有的短信记录，已将其移至 %s'
