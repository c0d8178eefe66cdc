// Package oldformat converts what earlier releases have stored to today's JSON. The code that opens a file calls it
// once, so that no other package needs to know an old format.
//
// All releases write version 1, and a rollback can mix their formats. So each conversion recognizes its input by its
// fields, and leaves today's data alone. It names fields by their JSON keys, which stay when Go types change.
package oldformat

// StateFile converts a state file. Malformed data is returned as it is.
func StateFile(data []byte) []byte {
	return convert(data, func(file *node) {
		for _, cluster := range file.at("clusters").object() {
			convertCluster(cluster)
		}
	})
}

func convertCluster(cluster *node) {
	for _, group := range cluster.at("groups").object() {
		convertGroup(group)
	}
}
