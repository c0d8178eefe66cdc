// Package detect is the interface between the checks and the [Engine] that runs them.
//
// A subject package declares a [Table] with one [Kind] for each of its problems. The kind's check gets a [Detector], and:
//
//   - reads the cluster from Snapshot and Metadata, and the partitions that a fault affects from Impacts,
//   - reads the alert settings from Alerts, and applies a threshold with [Detector.Exceeds],
//   - looks up the problems of earlier checks with [Detector.Find], and those of the last poll in Before,
//   - reports a problem with [Detector.Add], [Detector.AddFinding] or [Detector.AddWithImpact].
//
// A check runs twice per poll, so it must not keep state or change the snapshot. It declares how its problems relate to
// others with an [Inhibition], and what they block with a [Prohibition].
package detect
