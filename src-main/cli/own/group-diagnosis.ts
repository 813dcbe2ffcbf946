// Reads the sampler's diagnosis of a group, for `lag` and for MCP's `group_lag`.
import { setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { Lag } from '../../contract/lag.ts'
import type { GroupDiagnosis, Verdict } from '../../contract/views/findings.ts'
import type { GroupDetail } from '../../contract/views/groups.ts'

/** Spans the 5 s commit interval of most clients. */
const timeoutMs = 6_000
const retryAfterMs = 400

/** What the caller has read about the group, and is about to show. */
export interface ShownState {
  readonly asOfMs: number
  readonly lag: Lag
  readonly memberCount?: number
}

export const toShownState = ({ asOfMs, summary, members }: GroupDetail): ShownState => ({
  asOfMs,
  lag: summary.lag,
  memberCount: members.length,
})

/** The verdict is the part of a diagnosis that the user sees: a main sentence, and its details. */
export const formatVerdict = ({ main, rest }: Pick<Verdict, 'main' | 'rest'>): string => `${main} ${rest}`.trim()

/** False while the sampler lacks the group's offsets or members. */
export const isExamined = ({ topicLags, findings }: GroupDiagnosis): boolean => topicLags !== undefined || findings.length > 0

/** Whether the members' next commit would tell their consume rate, and with it the verdict. */
const isAwaitingCommit = ({ verdict, members, readPerSecond, waiting }: GroupDiagnosis): boolean =>
  verdict.tone === 'info' && waiting === undefined && members.length > 0 && readPerSecond === null

/**
 * Repeats `read` until the sampler's diagnosis does not contradict `shown`. With `waitsForCommit`, it also waits while `isAwaitingCommit`.
 * Returns undefined if the sampler has no such diagnosis, for example because the group is not listed.
 */
export async function waitForDiagnosis(
  read: () => Promise<GroupDiagnosis | null>,
  shown: ShownState,
  { waitsForCommit }: { readonly waitsForCommit: boolean },
): Promise<GroupDiagnosis | undefined> {
  const deadlineMs = performance.now() + timeoutMs
  for (;;) {
    const diagnosis = await read().catch(() => null)
    if (diagnosis === null) return undefined
    const { members, asOfMs, lag } = diagnosis
    const isSame = isDeepStrictEqual(lag, shown.lag) && members.length === (shown.memberCount ?? members.length)
    const isCurrent = asOfMs >= shown.asOfMs || isSame
    if (isCurrent && isExamined(diagnosis) && !(waitsForCommit && isAwaitingCommit(diagnosis))) return diagnosis
    if (performance.now() >= deadlineMs) return isCurrent ? diagnosis : undefined
    await setTimeout(retryAfterMs)
  }
}
