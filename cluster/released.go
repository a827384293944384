package cluster

import "smppbridge/cluster/mesh"

// A Handler answers one type of request from other nodes. Its context ends when the caller of
// Ask gives up, or when either node stops. This alias exists for backward compatibility.
type Handler = mesh.Handler
