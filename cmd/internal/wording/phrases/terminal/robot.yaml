# The file notify.url_file.
'the file is longer than %d bytes': '文件超过了 %d 字节'
'the file must have the robot''s URL, and may have its secret on a second line': '文件的第一行应为机器人的地址，第二行可以写加签密钥，不能有其他内容'
'the first line is not a URL': '第一行不是有效的地址'
'the URL must begin with https://': '地址必须以 https:// 开头'
'the URL is not that of a group robot; expected /robot/send?access_token=… (DingTalk), /cgi-bin/webhook/send?key=… (WeCom) or /open-apis/bot/v2/hook/… (Feishu)': '这不是群机器人的地址；地址中应有 /robot/send?access_token=…（钉钉）、/cgi-bin/webhook/send?key=…（企业微信）或 /open-apis/bot/v2/hook/…（飞书）'
'a robot of WeCom has no secret; remove the second line': '企业微信机器人没有加签密钥，请删除第二行'
