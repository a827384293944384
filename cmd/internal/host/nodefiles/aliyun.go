package nodefiles

import (
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/configs"
)

// AliyunRoute joins a route of the policy with its keys.
func AliyunRoute(r *configs.Route, keys aliyun.Credentials) aliyun.Route {
	return aliyun.Route{Name: r.Name, Endpoint: r.Endpoint, Plain: r.Plain, Credentials: keys, Workers: r.Workers, Timeout: r.Timeout.Std()}
}

// AliyunQueue joins a queue of the policy with its keys.
func AliyunQueue(q *configs.Queue, keys aliyun.Credentials) aliyun.Queue {
	return aliyun.Queue{
		Name: q.Name, Endpoint: q.Endpoint, TokenEndpoint: q.TokenEndpoint, Plain: q.Plain, Credentials: keys,
		Reports: q.Reports, Incoming: q.Incoming, Receivers: q.Receivers,
	}
}
