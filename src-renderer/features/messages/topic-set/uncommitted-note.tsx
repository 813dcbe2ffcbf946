import { useEffect, useMemo, useState } from 'react'
import type { Finding, PartitionPosition } from '../../../../src-main/contract/views/findings.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { plural } from '../../../../src-main/shared/text/numbers.ts'
import { useIsActiveTab } from '../../../bridge/active.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { useAllFindings } from '../../../common/monitoring/diagnosis.ts'
import { PageLink } from '../../../navigation/page-link.tsx'
import type { ListSource } from '../reading/read-context.ts'
import styles from './topic-set.module.css'
import {
  canDelayCommits,
  type CheckedMatch,
  indexMatches,
  listWaitingGroups,
  selectMatchesToCheck,
} from './uncommitted-matches.ts'

const refreshMs = 3_000
const namedGroupsMax = 2

interface UncommittedNoteProps {
  readonly source: ListSource
  readonly rows: readonly RecordRow[]
}

/** Names the groups that have a finding and have not committed past a match. Without such findings, it makes no call. */
export function UncommittedNote(props: UncommittedNoteProps) {
  const allFindings = useAllFindings(props.source.connection)
  const findings = useMemo(() => allFindings?.filter(canDelayCommits) ?? [], [allFindings])
  return findings.length > 0 && <WaitingGroups {...props} findings={findings} />
}

function WaitingGroups({ source, rows, findings }: UncommittedNoteProps & { readonly findings: readonly Finding[] }) {
  const { connection } = source
  const topic = 'topic' in source ? source.topic : undefined
  const matches = useMemo(() => indexMatches(rows, topic), [rows, topic])
  const matchesToCheck = useMemo(() => selectMatchesToCheck(matches, findings), [matches, findings])
  const checks = useCheckedMatches(connection, matchesToCheck)
  const groups = useMemo(() => listWaitingGroups(matches, findings, checks), [matches, findings, checks])
  if (groups.length === 0) return null
  const otherCount = groups.length - namedGroupsMax
  return (
    <p className={`${styles.summary} ${styles.uncommitted}`}>
      {groups.slice(0, namedGroupsMax).map(({ group, text }) => (
        <span key={group}>
          <PageLink route={{ kind: 'group', connection, group }}>{group}</PageLink> {text}{' '}
        </span>
      ))}
      {otherCount > 0 && `At least ${plural(otherCount, 'other group has', 'other groups have')} not committed a match either.`}
    </p>
  )
}

/** Polls the sampled offsets. `useCall` would call again, and drop its result, whenever a running search finds a later match. */
function useCheckedMatches(connection: string, matches: readonly PartitionPosition[]): readonly CheckedMatch[] {
  const [checks, setChecks] = useState<readonly CheckedMatch[]>([])
  const latestMatches = useLatestValue(matches)
  const isEnabled = useIsActiveTab() && matches.length > 0
  useEffect(() => {
    if (!isEnabled) return undefined
    const controller = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    const poll = async () => {
      const polledMatches = document.hidden ? [] : latestMatches.current
      const results = await Promise.allSettled(polledMatches.map(match => checkMatch(connection, match, controller.signal)))
      if (controller.signal.aborted) return
      // After a failure, the offsets are unknown.
      setChecks(results.flatMap(it => (it.status === 'fulfilled' ? [it.value] : [])))
      timer = setTimeout(() => void poll(), refreshMs)
    }
    void poll()
    return () => {
      controller.abort()
      clearTimeout(timer)
      setChecks([])
    }
  }, [connection, isEnabled, latestMatches])
  return checks
}

async function checkMatch(connection: string, match: PartitionPosition, signal: AbortSignal): Promise<CheckedMatch> {
  // The leader epoch only serves to identify the producer.
  const clients = await bridge.call('applications.ofRecord', { connection, ...match, leaderEpoch: -1 }, signal)
  return { match, clients, atMs: Date.now() }
}
