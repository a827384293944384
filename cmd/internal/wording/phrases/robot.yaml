# The file notify.url_file.
'the robot''s URL and secret are longer than %d bytes': '机器人的地址和加签密钥超过了 %d 字节'
'the first line must be the robot''s URL, and only its secret may follow': '第一行应为机器人的地址，第二行可以写加签密钥，不能有其他内容'
'the first line is not a URL': '第一行不是有效的地址'
'the URL must begin with https://': '地址必须以 https:// 开头'
'the URL is not that of a group robot; expected /robot/send?access_token=… (DingTalk), /cgi-bin/webhook/send?key=… (WeCom) or /open-apis/bot/v2/hook/… (Feishu)': '这不是群机器人的地址；地址中应有 /robot/send?access_token=…（钉钉）、/cgi-bin/webhook/send?key=…（企业微信）或 /open-apis/bot/v2/hook/…（飞书）'
'a robot of WeCom has no secret; remove the second line': '企业微信机器人没有加签密钥，请删除第二行'

# Why a post has failed.
'the robot''s URL cannot be used': '机器人的地址无法使用'
'the answer is not from %s: HTTP status %d': '收到的应答不是来自群机器人（%s），HTTP 状态码为 %d；请检查机器人地址，以及代理或上网行为管理设备是否拦截了请求'
'%s refuses the post with the code %d': '群机器人（%s）拒绝了消息，错误码 %d；请在该平台的文档中查询此错误码'
'%s refuses the post with the code %d: %w': '群机器人（%s）拒绝了消息，错误码 %d：%w'
'check the robot''s security settings: its secret, the keyword smppbridge, or this node''s address; also check this node''s clock': '请检查机器人的安全设置（加签密钥、关键词 smppbridge 或本节点的 IP 地址），以及本节点的时钟'
'the secret or this node''s clock is wrong': '签名密钥有误，或本节点的时钟不准'
'the robot does not allow this node''s address': '本节点的 IP 地址不在机器人的白名单中'
'the robot''s keywords must include smppbridge': '机器人的关键词中必须有 smppbridge'
'the URL is wrong, or the robot was removed': '机器人地址有误，或机器人已被删除'
'the robot gets too many posts': '发给机器人的消息过于频繁'
