// Builds the health column of the table of connections, and the one-sentence summary of all clusters. In that `Sentence`, `main` is the
// statement and `rest` adds details.
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { ClusterFigures, ConnectionHealth } from '../../../src-main/contract/views/cluster.ts'
import type { LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import { notRunningState } from '../../common/cluster/cluster-state.ts'
import { applyFirstRule, type Sentence } from '../../common/monitoring/sentence.ts'
import { texts } from './texts.ts'

const words = texts.health

export interface ClusterRow {
  readonly view: ConnectionView
  /** The numbers of brokers and topics, with a short status (`brief`). Null if they are not known. */
  readonly figures: ClusterFigures | null
  /** Why the cluster is not responding. */
  readonly failure: Failure | null
  /** `faint` if the state is unknown, or if no broker is expected to be running. */
  readonly tone: 'good' | 'warn' | 'bad' | 'faint'
  readonly text: string
}

/** `health` is undefined until the first check has finished. `local` is passed only for the local cluster. */
export function buildClusterRow(
  view: ConnectionView,
  health: ConnectionHealth | undefined,
  local?: LocalClusterView,
): ClusterRow {
  const base = { view, figures: null, failure: null }
  if (view.kind === 'directory') return { ...base, tone: 'faint', text: words.directory }
  const inactive = notRunningState(local)
  if (inactive !== undefined) return { ...base, ...inactive }
  if (health === undefined)
    return { ...base, tone: 'faint', text: view.keychain === 'waiting' ? words.waitingForKeychain : words.asking }
  const { figures, failure } = health
  if (figures === null) return { ...base, failure, tone: 'bad', text: withoutAddress(failure?.message ?? '') }
  return { ...base, figures, tone: figures.brief.tone, text: figures.brief.text }
}

/** Strips the leading address from an error message, because the table shows it in a separate column. */
function withoutAddress(message: string): string {
  const leadingHostAndPort = /^\S+:\d+:? /
  return message.replace(leadingHostAndPort, '').replace(/^./, first => first.toUpperCase())
}

/** Returns the cluster that most needs attention. */
export const findWorstCluster = (rows: readonly ClusterRow[]): ClusterRow | undefined =>
  rows.find(({ tone }) => tone === 'bad') ?? rows.find(({ tone }) => tone === 'warn')

/** Describes the worst problem, or else how many clusters are healthy. */
export const summarizeHealth = (rows: readonly ClusterRow[]): Sentence | undefined =>
  applyFirstRule({ describeProblems, describeHealthy }, rows)

function describeProblems(rows: readonly ClusterRow[]): Sentence | undefined {
  const worst = findWorstCluster(rows)
  if (worst === undefined) return undefined
  const problemCount = rows.filter(({ tone }) => tone === 'bad' || tone === 'warn').length
  const othersText = words.others(problemCount - 1)
  const { view, failure, text } = worst
  const tone = worst.tone === 'bad' ? 'bad' : 'warn'
  if (failure === null) return { tone, main: words.needsLook(view.name), rest: `${text}.${othersText}` }
  const isAuthFailure = failure.kafkaError === 'SASL_AUTHENTICATION_FAILED'
  return { tone, main: (isAuthFailure ? words.refuses : words.unreachable)(view.name), rest: othersText.trim() }
}

function describeHealthy(rows: readonly ClusterRow[]): Sentence | undefined {
  if (rows.length === 0) return undefined
  const healthyRows = rows.filter(({ tone }) => tone === 'good')
  // These are the texts of a row whose first check is still running.
  const pendingCount = rows.filter(({ text }) => text === words.asking || text === words.waitingForKeychain).length
  if (healthyRows.length === 0) return { tone: 'muted', main: pendingCount > 0 ? words.askingAll : words.noneRuns, rest: '' }
  const main = healthyRows.length === 1 ? words.oneAnswers(healthyRows[0]?.view.name ?? '') : words.allAnswer(healthyRows.length)
  // If a cluster shows this user no topics (`seesNothing`), its replicas cannot be claimed to be in sync.
  const inSyncText = healthyRows.some(({ figures }) => figures?.brief.seesNothing) ? '' : words.allInSync
  return { tone: 'good', main, rest: pendingCount > 0 ? words.waiting(pendingCount) : inSyncText }
}
