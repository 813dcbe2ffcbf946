import { useEffect, useState } from 'react'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { ConfigEntryView } from '../../../../src-main/contract/views/topics.ts'
import { readableValue } from '../../../common/configs/config-value-text.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { Status } from '../../../widgets/display/marks.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { buildAlterInput, findUnapplied, type ChangeLine } from './config-changes.ts'
import {
  type Effect,
  describeAgeEffect,
  counting as countingPlaceholder,
  findDeletionChange,
  describeDeletionEffect,
  estimateEffect,
  findRetentionChange,
} from './config-effects.ts'
import styles from '../topics.module.css'
import { texts } from './config-texts.ts'
import type { TopicForecast } from '../../../../src-main/contract/views/forecast.ts'
import { useCall } from '../../../bridge/use-call.ts'

const words = texts.review

export interface ReviewConfigProps {
  readonly connection: string
  readonly topic: string
  /** The topic's current configs. */
  readonly entries: readonly ConfigEntryView[]
  /** The pending changes, one per property, with the values before and after. */
  readonly lines: readonly ChangeLine[]
  readonly onClose: () => void
  readonly onDiscard: (name: string) => void
  readonly onApplied: () => void
}

/** The broker's verdict on one request. `key` is that request as JSON, so that a verdict on earlier changes can be ignored. */
type Validation = { readonly key: string; readonly failure: Failure | undefined }

/** Lists the pending changes for review. The broker validates them first, and the new values are read back after applying. */
export function ReviewConfigDialog(props: ReviewConfigProps) {
  const { connection, topic, lines, onClose } = props
  const effects = useConfigEffects(props)
  const input = { connection, topic, ...buildAlterInput(lines) }
  const key = JSON.stringify(input)
  const [validation, setValidation] = useState<Validation | null>(null)
  const [isRunning, setRunning] = useState(false)
  useEffect(() => {
    const abort = new AbortController()
    const validate = async () => {
      const failure = await findValidationFailure(JSON.parse(key) as typeof input, abort.signal)
      if (!abort.signal.aborted) setValidation({ key, failure })
    }
    void validate()
    return () => abort.abort()
  }, [key])
  const currentValidation = validation?.key === key ? validation : null
  const canApply = !isRunning && currentValidation !== null && currentValidation.failure === undefined
  const apply = async () => {
    if (!canApply) return
    setRunning(true)
    try {
      await bridge.call('topics.alterConfig', input)
      await readBack(connection, topic, lines)
      props.onApplied()
    } catch (error) {
      setValidation({ key, failure: failureOf(error) })
    } finally {
      setRunning(false)
    }
  }
  return (
    <Dialog
      title={words.title}
      isOpen
      onClose={onClose}
      widthPx={680}
      onSubmit={() => void apply()}
      note={<ValidationNote validation={currentValidation} />}
      actions={
        <>
          <Button onClick={onClose}>{words.back}</Button>
          <Button tone="primary" submits disabled={!canApply}>
            {words.apply(lines.length)}
          </Button>
        </>
      }
    >
      <p className={styles.name}>{topic}</p>
      <ul className={styles.list} aria-label={words.changes}>
        {lines.map(line => (
          <ChangeRow
            key={line.name}
            line={line}
            effects={effects.get(line.name) ?? []}
            onDiscard={() => props.onDiscard(line.name)}
          />
        ))}
      </ul>
    </Dialog>
  )
}

async function findValidationFailure(input: Parameters<typeof bridge.call<'topics.alterConfig'>>[1], signal: AbortSignal) {
  try {
    await bridge.call('topics.alterConfig', { ...input, validateOnly: true }, signal)
    return undefined
  } catch (error) {
    return failureOf(error)
  }
}

function ValidationNote({ validation }: { readonly validation: Validation | null }) {
  if (validation === null) return <span className="muted">{words.asking}</span>
  if (validation.failure !== undefined) return <FailureText failure={validation.failure} />
  return <Status tone="good">{words.accepted}</Status>
}

interface ChangeRowProps {
  readonly line: ChangeLine
  readonly effects: readonly Effect[]
  readonly onDiscard: () => void
}

function ChangeRow({ line, effects, onDiscard }: ChangeRowProps) {
  const { name, before, after } = line
  return (
    <li className={styles.listRow}>
      <span>
        <span className={styles.configName}>{name}</span> {line.isReset && <span className="muted">{words.reset}</span>}
        <div className={styles.change}>
          <span title={before ?? undefined}>{readableValue(name, before)}</span> →{' '}
          <b title={after ?? undefined}>{readableValue(name, after)}</b>
        </div>
        {effects.map(({ text, isLoss }) => (
          <div key={text} className={isLoss ? 'bad' : 'muted'}>
            {text}
          </div>
        ))}
      </span>
      <Button tone="quiet" aria-label={words.removeNamed(name)} onClick={onDiscard}>
        {words.remove}
      </Button>
    </li>
  )
}

/** Polls until the cluster reports the new values, because the change reaches brokers at different times. */
async function readBack(connection: string, topic: string, lines: readonly ChangeLine[]): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const unappliedNames = findUnapplied(await bridge.call('topics.config', { connection, topic }), lines)
    if (unappliedNames.length === 0)
      return toast({ level: 'info', title: words.applied(lines.length), detail: words.appliedDetail(topic) })
    if (attempt === readBackMax)
      return toast({
        level: 'warning',
        title: words.notYet,
        detail: words.notYetDetail(unappliedNames.join(', ')),
      })
    await new Promise(resolve => setTimeout(resolve, readBackEveryMs))
  }
}
const readBackMax = 10
const readBackEveryMs = 200

interface ConfigReview {
  readonly connection: string
  readonly topic: string
  readonly entries: readonly ConfigEntryView[]
  readonly lines: readonly ChangeLine[]
}

/** Returns each change's effects on existing records, by property. */
function useConfigEffects({ connection, topic, entries, lines }: ConfigReview): ReadonlyMap<string, readonly Effect[]> {
  const partitions = useCall('topics.detail', { connection, topic }).data?.partitions
  const forecast = useForecast(connection, topic, lines)
  // The combined effect of the changes to retention and cleanup is shown next to just one of those properties.
  const retentionProperty = findDeletionChange(lines)
  // Without access to the log files, estimate the effect from the timestamps and sizes that brokers report.
  const shorterRetention = forecast === null ? findRetentionChange(lines, entries) : undefined
  const expiredCount = useOlderRecords(connection, topic, shorterRetention?.retentionMs)
  const effects = new Map<string, Effect[]>()
  const add = (name: string, effect: Effect | undefined) => {
    if (effect !== undefined) effects.set(name, [...(effects.get(name) ?? []), effect])
  }
  if (shorterRetention !== undefined) add(shorterRetention.name, describeAgeEffect(shorterRetention, expiredCount))
  if (forecast !== null && retentionProperty !== undefined)
    add(retentionProperty, forecast === undefined ? countingPlaceholder : describeDeletionEffect(forecast))
  for (const line of lines) {
    const isCoveredByForecast = forecast !== null && line.name === 'retention.bytes'
    if (partitions !== undefined && !isCoveredByForecast) add(line.name, estimateEffect(line, entries, partitions))
  }
  return effects
}

/**
 * Forecasts from the topic's log files what the changes would delete. Returns undefined while loading. Returns null if there is no such
 * forecast: no retention property has changed, the call has failed, or not all files are on this machine (`basis` is then `offsets`).
 */
function useForecast(connection: string, topic: string, lines: readonly ChangeLine[]): TopicForecast | null | undefined {
  const isEnabled = findDeletionChange(lines) !== undefined
  const { data, failure } = useCall('storage.topicForecast', isEnabled ? { connection, topic, ...buildAlterInput(lines) } : null)
  if (!isEnabled || failure !== undefined) return null
  return data?.basis === 'offsets' ? null : data
}

/** Counts the records that are older than `ageMs`. Returns undefined while counting, and null if counting failed. */
function useOlderRecords(connection: string, topic: string, ageMs: number | undefined): number | null | undefined {
  const [found, setFound] = useState<{ readonly key: string; readonly count: number | null } | undefined>()
  const key = `${connection} ${topic} ${ageMs}`
  useEffect(() => {
    if (ageMs === undefined) return undefined
    const abort = new AbortController()
    void countOlder({ connection, topic, atMs: Date.now() - ageMs }, abort.signal).then(
      count => !abort.signal.aborted && setFound({ key, count }),
      () => !abort.signal.aborted && setFound({ key, count: null }),
    )
    return () => abort.abort()
  }, [key, connection, topic, ageMs])
  return found?.key === key ? found.count : undefined
}

interface OlderThan {
  readonly connection: string
  readonly topic: string
  readonly atMs: number
}

/** Counts the offsets before `atMs`. Opening a read session for that range returns their number, so no record has to be fetched. */
async function countOlder({ connection, topic, atMs }: OlderThan, signal: AbortSignal): Promise<number> {
  const start = { kind: 'oldest' } as const
  const input = { connection, topic, partitions: null, isolation: 'read-uncommitted', start, untilMs: Math.max(1, atMs) } as const
  const { session, recordsAtMost } = await bridge.call('records.open', input, signal)
  await bridge.call('records.close', { session })
  return recordsAtMost
}
