# Posts to a chat group.
notify.started: ["[Serious] {1} (since {2} UTC+8)\nNext step: {3}", "【严重】{1}（自 {2}）\n下一步：{3}"]
notify.recovered: ["[Recovered at {2} UTC+8] {1}", "【已于 {2} 恢复】{1}"]
notify.ended: ["[No longer detected] {1}", "【告警解除】{1}"]
notify.more: ["Further changes: {1}. The console lists the current problems.", "另有 {1} 项变化，当前问题见控制台。"]
notify.test: ["[Test] This group gets the serious problems.", "【测试】出现严重问题时，将通知本群。"]
notify.tested: ["The robot has taken the test post. Look for it in the group.", "机器人已接收测试消息，请到群里查看。"]
notify.again: ["Earlier posts failed, so the group may have missed a problem.", "此前的通知发送失败，群内可能漏报了问题。"]
