# smppctl cluster.
cluster.warning: ["warning: {1}", "警告：{1}"]
cluster.two_voters: ["warning: Two voters: if one stops, no message is accepted. Add a third.", "警告：集群只有两个投票节点，任意一个停止都将无法受理短信。请添加第三个节点。"]
