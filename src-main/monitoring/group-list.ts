// Serves the list of consumer groups, with one row per group. After the first time, a subscriber gets only the rows that have changed.
// The data comes from the *sampler*, which polls the cluster's groups and holds its latest sample in `sampler.now`, and from the
// *diagnosis*, which looks for problems ("findings") and holds its latest result in `findings.latest`.
import { createTimeSlicer } from '../base/scheduling/time-slicer.ts'
import { readChanges } from '../base/scheduling/watch.ts'
import { plural } from '../shared/text/numbers.ts'
import type { GroupChange, GroupListPart } from '../contract/views/groups.ts'
import type { ClusterSample } from '../sampling/cluster-sample.ts'
import { SubscriberRows } from './group-list-changes.ts'
import type { GroupListSources } from './group-list-row.ts'

/** Rows are built and sent in parts of this size, which is small enough for the UI to process quickly. */
const groupsPerPart = 500
/** A banner names at most this many of the groups that could not be read. */
const namedErrorsMax = 5

/** Yields all groups as soon as they are listed, and then the changes after each poll and each diagnosis. Starts no diagnosis. */
export async function* watchGroups(sources: GroupListSources, signal: AbortSignal): AsyncGenerator<GroupListPart, void> {
  const { client, sampler } = sources.monitor
  const subscriberRows = new SubscriberRows(sources)
  const updates = readChanges([sampler.now, sources.findings.latest], AbortSignal.any([signal, sampler.stopped]))
  for await (const _update of updates) {
    const sample = sampler.now.value
    const { asOfMs, lag, groups } = sample
    const isBeforeFirstPoll = asOfMs === 0 && sample.failure === null && groups.length === 0
    if (isBeforeFirstPoll) continue
    const commonFields = { asOfMs, lag, missing: describeMissingData(sample), ...flagHiddenGroups(sample) }
    const pauseIfDue = createTimeSlicer(client.env)
    const removed = subscriberRows.replaceGroups(groups)
    // The changes of one poll are sent in parts. Only the last part has `isWhole` set, and lists the removed groups.
    let changed: GroupChange[] = []
    for (const change of subscriberRows.takeChanged()) {
      changed.push(change)
      if (changed.length < groupsPerPart) continue
      yield { ...commonFields, changed, removed: [], isWhole: false }
      changed = []
      await pauseIfDue()
    }
    yield { ...commonFields, changed, removed, isWhole: true }
  }
}

const flagHiddenGroups = ({ hidesStoppedGroups }: ClusterSample): Pick<GroupListPart, 'hidesStoppedGroups'> =>
  hidesStoppedGroups === true ? { hidesStoppedGroups } : {}

/** Describes what the sample lacks: the failure of the poll, and the groups that could not be read. */
function describeMissingData({ failure, groupsFailure, groups }: ClusterSample): string[] {
  const message = (failure ?? groupsFailure)?.message
  const failedGroups = groups.filter(it => it.error !== null)
  return [
    ...(message === undefined ? [] : [message]),
    ...failedGroups.slice(0, namedErrorsMax).map(it => `${it.group} (${it.error})`),
    ...(failedGroups.length > namedErrorsMax ? [plural(failedGroups.length - namedErrorsMax, 'more group')] : []),
  ]
}
