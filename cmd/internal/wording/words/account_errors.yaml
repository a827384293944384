# The words for the table in package accounterror, by cause.
#   cause.*  names the cause, after a colon.
#   next.*   is the cure for running nodes, in problems and "smppctl where".
#            With the suffix .failed, it is for a message that waits no more.
#   cure.*   is the cure for this machine, in "smppctl init" and "smppctl doctor". With the suffix
#            .query, it follows doctor's own query, and names the credentials or the action.
cause.no_balance: ["the balance is too low", "余额不足"]
cause.suspended: ["the service is suspended, so check the balance", "业务停机，请检查余额"]
next.RouteStopped.balance: ["Top up the account in the provider's console. Waiting messages are then sent by themselves.", "请到服务商控制台充值。充值后，等待中的短信会自动发出。"]
next.RouteStopped.balance.failed: ["Top up the account in the provider's console.", "请到服务商控制台充值。"]
cure.no_balance: ["The cloud account's balance is too low, or its service is suspended. Top it up.", "云账号余额不足或业务已停机，请充值。"]

cause.bad_key: ["the credentials are missing, wrong or expired", "密钥缺失、错误或已过期"]
next.RouteStopped.key: ["Put a valid key on each node. For Alibaba Cloud's default AccessKey, run `sudo smppctl accesskey replace FILE`. For other credentials, overwrite the key file, and restart the node.", "请为各节点换上有效的密钥。阿里云的默认 AccessKey 请用 `sudo smppctl accesskey replace FILE` 更换；其他密钥请覆盖密钥文件，再重启节点。"]
cure.wrong_id: ["Alibaba Cloud does not know this AccessKey ID, or the key is disabled. Check it in the RAM console.", "该 AccessKey ID 不存在或已被禁用。请在 RAM 控制台检查。"]
cure.wrong_id.query: ["Correct the AccessKey ID of credentials.{1}, or enable the key in the RAM console.", "请修正 credentials.{1} 的 AccessKey ID，或在 RAM 控制台启用该密钥。"]
cure.bad_token: ["The security token of this temporary key is missing, wrong or expired. Get a new key, or use the AccessKey of a RAM user.", "该临时密钥的安全令牌缺失、错误或已过期。请重新获取，或改用 RAM 用户的 AccessKey。"]
cure.no_key: ["No AccessKey could be loaded. Check the key file or the RAM role.", "无法获取 AccessKey。请检查密钥文件或 RAM 角色。"]

cause.other_address: ["the AccessKey is limited to other addresses", "AccessKey 限制了来源地址"]
next.RouteStopped.other_address: ["In the RAM console, add the public address of each node to the key's network policy. No restart is needed.", "请在 RAM 控制台把每个节点的公网地址加入该密钥的网络访问限制策略，无需重启。"]
cure.other_address: ["The AccessKey is limited to other addresses. Add this machine's public address to the key's network policy in the RAM console.", "该 AccessKey 限制了来源地址。请在 RAM 控制台把本机的公网地址加入它的网络访问限制策略。"]

cause.address_or_key: ["the AccessKey is limited to other addresses, or is not valid", "AccessKey 限制了来源地址，或已失效"]
next.RouteStopped.address_or_key: ["In the RAM console, add the public address of each node to the key's network policy. If the key has no such policy, replace the key with `sudo smppctl accesskey replace FILE`.", "请在 RAM 控制台把每个节点的公网地址加入该密钥的网络访问限制策略。如果该密钥没有此类策略，请用 `sudo smppctl accesskey replace FILE` 更换密钥。"]
cure.address_or_key: ["Alibaba Cloud has refused this AccessKey. In the RAM console, check that it is enabled, and that its network policy allows this machine's public address.", "阿里云拒绝了该 AccessKey。请在 RAM 控制台确认它已启用，且其网络访问限制策略允许本机的公网地址。"]

cause.signature: ["the credentials are wrong, or a gateway changes the request, such as its Host header", "密钥错误，或网关改动了请求（如 Host 头）"]
cure.wrong_secret: ["The AccessKey secret is wrong. Download or copy the key again.", "AccessKey Secret 有误，请重新下载或复制。"]
cure.wrong_secret.query: ["Correct the AccessKey secret of credentials.{1}. If it is right, a gateway changes the request: it must keep the Host header.", "请修正 credentials.{1} 的 AccessKey Secret。如果无误，则是中间网关改动了请求，请让它保留 Host 头。"]

cause.permission: ["the credentials lack a permission", "密钥缺少权限"]
next.RouteStopped.permission: ["In the RAM console, allow the key's user to send SMS, from the public address of each node.", "请在 RAM 控制台为该密钥的用户授予发送短信的权限，并放行每个节点的公网地址。"]
cure.denied: ["The AccessKey lacks a permission. Grant it in the RAM console.", "该 AccessKey 缺少权限，请在 RAM 控制台授权。"]
cure.denied.query: ["Grant dysms:{1} in the RAM console. The node needs it when an answer or a report is lost.", "请在 RAM 控制台授予 dysms:{1}。应答或状态报告丢失时，节点需要该权限。"]

cause.other_region: ["the node's IP address is not allowed", "节点的 IP 地址被禁止"]
next.RouteStopped.address: ["Send from an address that the provider allows, or have the nodes' public addresses allowed.", "请改用服务商允许的地址发送，或申请放行各节点的公网地址。"]
cure.other_region: ["Alibaba Cloud takes no calls from this machine's address. Call it from an address in the mainland.", "阿里云不接受来自本机地址的调用，请改从中国内地的地址调用。"]

cause.limit: ["the daily or monthly limit is reached", "已达到日或月发送限额"]
next.RouteStopped.limit: ["Check that the traffic is expected, then raise the sending limit in the provider's console.", "请确认发送量属于正常情况，然后在服务商控制台调高发送限额。"]

cause.wrong_clock: ["the node's clock is wrong", "节点时钟不准"]
next.RouteStopped.clock: ["Set the clock of the leader, and repair its time synchronisation. No restart is needed.", "请校准主节点的时钟，并修复其时间同步，无需重启。"]
cure.wrong_clock: ["This machine's clock is wrong. Start chrony, or run: timedatectl set-ntp true", "本机时钟不准。请启动 chrony，或运行：timedatectl set-ntp true"]

cause.not_opened: ["the SMS service is not opened", "尚未开通短信服务"]
next.RouteStopped.not_opened: ["Open the SMS service in Alibaba Cloud's console, or use a key of the cloud account that has it.", "请在阿里云控制台开通短信服务，或改用已开通该服务的云账号的密钥。"]
cure.not_opened: ["The SMS service is not opened for this cloud account. Open it in Alibaba Cloud's SMS console.", "该云账号尚未开通短信服务，请在阿里云短信控制台开通。"]

cause.wrong_account: ["the cloud account or its AccessKey is wrong", "使用了错误的云账号或 AccessKey"]
next.RouteStopped.wrong_account: ["Put a key of the cloud account that owns the signatures on each node. For Alibaba Cloud's default AccessKey, run `sudo smppctl accesskey replace FILE`. For other credentials, overwrite the key file, and restart the node.", "请为各节点换上签名所属云账号的密钥。阿里云的默认 AccessKey 请用 `sudo smppctl accesskey replace FILE` 更换；其他密钥请覆盖密钥文件，再重启节点。"]
cure.wrong_account: ["The cloud account or its AccessKey is wrong. Use a key of the cloud account that owns the signatures.", "使用了错误的云账号或 AccessKey，请改用签名所属云账号的密钥。"]

cause.restricted: ["the cloud account is frozen or restricted", "云账号被冻结或受限"]
next.RouteStopped: ["Check the account's state in the provider's console. Messages wait and are retried.", "请在服务商控制台检查账号状态。短信会等待并自动重试。"]
next.RouteStopped.failed: ["Check the account's state in the provider's console.", "请在服务商控制台检查账号状态。"]
cure.restricted: ["The cloud account is frozen or restricted. Check its state in Alibaba Cloud's console.", "云账号被冻结或受限，请在阿里云控制台检查账号状态。"]

cause.other_api: ["the endpoint belongs to another API", "服务地址属于其他 API"]
next.RouteStopped.endpoint: ["Correct the route's endpoint in the policy. No restart is needed.", "请在策略中更正该通道的 endpoint，无需重启。"]
cure.other_api: ["The endpoint does not know this call, so it may belong to another API. Check the endpoint.", "该服务地址不支持此调用，可能属于其他 API。请检查服务地址。"]
