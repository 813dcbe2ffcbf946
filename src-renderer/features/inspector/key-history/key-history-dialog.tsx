import { useState, useEffect, type Dispatch, type SetStateAction } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import type { RecordId } from '../../../common/records/compare-pair.ts'
import { showKeyHistory, useKeyHistory } from '../../../common/records/key-history.ts'
import { formatWindow } from '../../../common/records/key-text.ts'
import { type DecoderChoice, useDecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { activeFrom, versionStates, type KeyVersion, type VersionState } from './key-versions.ts'
import styles from './key-history.module.css'
import { RecordDiff } from '../record-diff.tsx'
import { texts } from '../texts.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { base64Of } from '../../../common/records/bytes-text.ts'
import { readPart } from '../../../common/records/read-part.ts'
import { type Coverage, fullCoverage } from '../../../../src-main/contract/coverage.ts'
import { CoverageNotice } from '../../../common/records/coverage-notice.tsx'

const words = texts.history

/**
 * Lists the versions of a key, which are the records with that key in one partition, and what compaction does with each. Compares the
 * selected version with the previous one.
 */
export function KeyHistoryDialog() {
  const { record } = useKeyHistory()
  return record === null ? null : <HistoryDialog record={record} />
}

function HistoryDialog({ record }: { readonly record: RecordId }) {
  const [choices] = useDecoderChoices(record.connection, record.topic)
  const key = useCall('records.detail', { ...record, keyDecoder: choices.key }).data?.key
  const timeZone = useTimeZone()
  // A key of Kafka Streams consists of the application's own key (`inner`) and additions such as a time window.
  const { streamsKey } = key ?? {}
  const name =
    streamsKey === undefined ? (key?.text ?? texts.bar.key) : `${streamsKey.inner} ${formatWindow(streamsKey, timeZone)}`
  return (
    <Dialog title={words.title(name.slice(0, 80))} isOpen onClose={() => showKeyHistory(null)} widthPx={1_180}>
      <History record={record} valueDecoder={choices.value} />
    </Dialog>
  )
}

function History({ record, valueDecoder }: { readonly record: RecordId; readonly valueDecoder: DecoderChoice }) {
  const { versions, searchedFraction, failure, coverage } = useKeyVersions(record, valueDecoder)
  const [chosenOffset, setChosenOffset] = useState(record.offset)
  const states = versionStates(versions, useCompactionState(record))
  const chosenIndex = versions.findIndex(({ offset }) => offset === chosenOffset)
  // The list starts with the newest version.
  const previousVersion = chosenIndex < 0 ? undefined : versions[chosenIndex + 1]
  const hasSearchedAll = searchedFraction === 1 && coverage.gaps.length === 0
  const isFirstVersion = chosenIndex >= 0 && previousVersion === undefined && hasSearchedAll
  return (
    <div className={styles.history}>
      <div className={styles.list}>
        <div className="muted">
          {searchedFraction < 1
            ? words.searching(searchedFraction)
            : words.count(versions.length, versions.length >= versionsMax)}
        </div>
        {failure !== undefined && <FailureText failure={failure} />}
        <CoverageNotice connection={record.connection} coverage={coverage} />
        <ol aria-label={words.versions}>
          {versions.map((version, index) => (
            <Version
              key={version.offset}
              version={version}
              state={states[index] ?? 'replaced'}
              isChosen={version.offset === chosenOffset}
              onChoose={setChosenOffset}
            />
          ))}
        </ol>
      </div>
      <div>
        {isFirstVersion && <p className="muted">{words.first}</p>}
        {/* If no previous version has been found, the chosen one is shown on both sides. */}
        <RecordDiff
          key={`${previousVersion?.offset} ${chosenOffset}`}
          left={{ ...record, offset: previousVersion?.offset ?? chosenOffset }}
          right={{ ...record, offset: chosenOffset }}
        />
      </div>
    </div>
  )
}

/** Returns whether the topic is compacted, and the base offset of the active segment (`activeFrom`), which compaction leaves alone. */
function useCompactionState({ connection, topic, partition }: RecordId) {
  const config = useCall('topics.config', { connection, topic }).data
  const storage = useCall('storage.partition', { connection, topic, partition }).data
  const policy = config?.find(({ name }) => name === 'cleanup.policy')?.value ?? ''
  return { isCompacted: policy.includes('compact'), activeFrom: activeFrom(storage) }
}

/**
 * The colour of each state. `superseded` is an older version that the next compaction removes. The other older versions stay for now,
 * because they are in the active segment (`kept`), or because the topic is not compacted (`replaced`).
 */
const stateClasses: Readonly<Record<VersionState, string>> = {
  latest: 'good',
  superseded: 'warn',
  kept: 'faint',
  replaced: 'faint',
}

function Version(props: {
  readonly version: KeyVersion
  readonly state: VersionState
  readonly isChosen: boolean
  readonly onChoose: (offset: number) => void
}) {
  const { version, state, isChosen } = props
  const timeZone = useTimeZone()
  return (
    <li>
      <button
        type="button"
        aria-pressed={isChosen}
        onClick={() => props.onChoose(version.offset)}
        title={words.stateHints[state]}
      >
        <b className="mono cut">{version.valueText}</b>
        <span className="mono muted">{formatTime(version.timestampMs, timeZone)}</span>
        <span className="faint">{words.offset(version.offset)}</span>
        <span className={stateClasses[state]}>
          {version.isDeletion ? `${words.deleted} · ` : ''}
          {words.states[state]}
        </span>
      </button>
    </li>
  )
}

const versionsMax = 1_000

interface KeyVersions {
  /** Newest first. */
  readonly versions: readonly KeyVersion[]
  /** The share of the partition that has been searched, from 0 to 1. */
  readonly searchedFraction: number
  readonly failure: Failure | undefined
  /** Its `gaps` are the offset ranges that could not be read. */
  readonly coverage: Coverage
}

const initialState: KeyVersions = { versions: [], searchedFraction: 0, failure: undefined, coverage: fullCoverage }

/** Searches the partition of a record for its key, from the newest record to the oldest. */
function useKeyVersions(record: RecordId, valueDecoder: DecoderChoice): KeyVersions {
  const [state, setState] = useState(initialState)
  useEffect(() => {
    const abort = new AbortController()
    searchVersions(record, valueDecoder, abort.signal, setState).catch((error: unknown) => {
      if (!abort.signal.aborted) setState(before => ({ ...before, failure: failureOf(error) }))
    })
    return () => abort.abort()
  }, [record, valueDecoder])
  return state
}

/** Reads the record's key, and scans its partition for exactly those bytes. The scan sends matches (`hits`) and progress reports. */
async function searchVersions(
  record: RecordId,
  valueDecoder: DecoderChoice,
  signal: AbortSignal,
  setState: Dispatch<SetStateAction<KeyVersions>>,
): Promise<void> {
  const key = base64Of(await readPart(record, 'key', signal))
  const { connection, topic, partition } = record
  const scan = bridge.stream(
    'records.scan',
    {
      connection,
      topic,
      partitions: [partition],
      valueDecoder,
      hitsMax: versionsMax,
      start: { kind: 'newest' },
      filter: { kind: 'exactKey', key },
    },
    signal,
  )
  for await (const item of scan) {
    if (item.kind === 'hits') {
      const found = item.rows
        .filter(row => row.damage === undefined)
        .map(({ offset, timestampMs, value }) => ({ offset, timestampMs, isDeletion: value === null, valueText: value?.text }))
      setState(before => ({ ...before, versions: [...before.versions, ...found].sort((a, b) => b.offset - a.offset) }))
    } else {
      const { offsetsDone, offsetsTotal, coverage } = item
      const isComplete = item.kind === 'done' || offsetsTotal === 0
      setState(before => ({ ...before, coverage, searchedFraction: isComplete ? 1 : offsetsDone / offsetsTotal }))
    }
  }
}
