# Exported errors that have only their text. TestSentinelsHaveTheirChinese lists them.
'context deadline exceeded': '等待超时'
'this node does not lead': '本节点不是主节点'
'the node is shut down': '节点已停止'
'no room: too many proposals wait': '等待写入的请求过多'
'no room: too little free disk space': '磁盘剩余空间不足'
'this node has left the cluster: stop it; to take part again, join it': '本节点已退出集群，请将其停止；如需继续使用，请重新加入'
'this node was removed from the cluster: stop it; to take part again, join it': '本节点已被移出集群，请将其停止；如需继续使用，请重新加入'
'this node''s data are an old copy, or a second node runs under its node_id: it has no vote until it is joined again; stop it if it is a second node; if the others have no majority without it, start them or use recover': '本节点的数据是旧副本，或另有节点使用了相同的 node_id，重新加入集群之前没有投票权。如果本节点是多出来的那个，请将其停止；如果其余节点不足半数，请启动它们或使用 recover'
