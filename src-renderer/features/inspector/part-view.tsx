import { useMemo, useCallback, useEffect, useRef, useState } from 'react'
import { CodeView } from '../../editor/code-view.tsx'
import type { CodeEditor } from '../../editor/monaco.ts'
import type { DecodedPart } from '../../../src-main/contract/views/records.ts'
import { type DecoderChoice, decoderTitle } from '../../common/decoders/decoder-choice.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Banner, EmptyState, FailureText } from '../../widgets/display/states.tsx'
import type { RecordId } from '../../common/records/compare-pair.ts'
import { hasTree, listPartNodes } from './field-nodes.ts'
import { FieldTreeView, type TreeOptions } from './field-tree.tsx'
import { indentXml } from './indent-xml.ts'
import { HexPane } from './hex-pane.tsx'
import type { PartName } from '../../common/records/read-part.ts'
import { useFieldLink, type FieldLink } from './use-field-link.ts'
import { textMatches } from './text-matches.ts'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'

const words = texts.part

/** How the text of every part is shown. */
export interface TextOptions {
  readonly wordWrap: boolean
  readonly showHex: boolean
  readonly highlight: RegExp | null
  /** Null if the user prefers text. */
  readonly tree: TreeOptions | null
  readonly onEditor: (editor: CodeEditor | undefined) => void
}

export interface PartViewProps extends TextOptions {
  readonly record: RecordId
  readonly name: PartName
  /** For example `Value`, `Key` or `Header trace-id`. */
  readonly title: string
  readonly part: DecodedPart | null
  readonly decoder: DecoderChoice
  /** Set if the record is damaged. Explains why there are only bytes. */
  readonly damage?: string | undefined
}

/** Shows a key, value or header as text, as bytes, or both. Bytes are shown even if decoding failed. */
export function PartView(props: PartViewProps) {
  const { part, title } = props
  if (part === null) return <Absent title={title} />
  if (part.sizeBytes === 0) return <EmptyState title={words.empty(title)}>{words.emptyHint}</EmptyState>
  return <Panes {...props} part={part} />
}

function Panes(props: PartViewProps & { readonly part: DecodedPart }) {
  const { part, title, record, name, decoder } = props
  const isOnlyBytes = part.text === null || part.decoder === 'hex'
  const link = useFieldLink({ record, part: name, decoder })
  const linked = props.showHex && !isOnlyBytes ? link : undefined
  return (
    <div className={styles.part}>
      {part.failure !== null && part.poison === undefined && (
        <Banner tone={props.damage === undefined ? 'warn' : 'bad'}>
          {props.damage ?? words.unreadable(decoderTitle(decoder === 'auto' ? part.decoder : decoder), part.failure)}
        </Banner>
      )}
      {part.misfit !== undefined && part.poison === undefined && (
        <Banner tone="warn">{words.misfit(schemaName(part), part.misfit)}</Banner>
      )}
      {part.schemaGuess !== undefined && <Banner tone="warn">{part.schemaGuess}</Banner>}
      {part.unchecked !== undefined && <Banner tone="warn">{words.unchecked(schemaName(part), part.unchecked)}</Banner>}
      <div className={styles.panes} data-both={props.showHex && !isOnlyBytes}>
        {!isOnlyBytes && <TextPane {...props} part={part} link={linked} />}
        {(props.showHex || isOnlyBytes) && (
          <HexPane
            key={JSON.stringify([record, name])}
            label={texts.bytes.of(title.toLowerCase())}
            record={record}
            part={name}
            totalBytes={part.sizeBytes}
            link={linked}
          />
        )}
      </div>
    </div>
  )
}

const schemaName = ({ schema }: DecodedPart): string =>
  schema === undefined ? words.itsSchema : texts.facts.schema(schema.subject, schema.version)

const Absent = ({ title }: { readonly title: string }) =>
  title === texts.bar.value ? (
    <EmptyState title={words.tombstone}>{words.tombstoneHint}</EmptyState>
  ) : (
    <EmptyState title={words.null(title)}>{words.nullHint(title)}</EmptyState>
  )

interface TextPaneProps extends PartViewProps {
  readonly part: DecodedPart
  readonly link: FieldLink | undefined
}

function TextPane({ record, name, title, part, decoder, wordWrap, highlight, tree, link, onEditor }: TextPaneProps) {
  const first = part.text ?? ''
  const long = useLongText({ record, part: name, decoder, first, isWhole: !part.truncated })
  // The tree and the indentation need the text in one piece, so they are only updated once loading has stopped.
  const settled = long.isLoading ? noChunks : long.more
  const truncated = part.truncated && (long.isLoading || !long.isWhole)
  const root = tree !== null && typeof name === 'string' && hasTree(part) ? name : null
  const roots = useMemo(
    () => root && listPartNodes(root, { language: part.language, text: first + settled.join(''), truncated }),
    [root, part.language, first, settled, truncated],
  )
  // Beside its bytes, XML is shown as it was written.
  const isIndented = part.language === 'xml' && link === undefined
  const text = useMemo(() => (isIndented ? indentXml(first + settled.join('')) : first), [isIndented, first, settled])
  const more = isIndented ? noChunks : long.more
  const matches = useMemo(() => (highlight === null ? [] : textMatches([text, ...more], highlight)), [text, more, highlight])
  const marked = useMarkedPart(link, findErrorIndex(part, long))
  return (
    <div className={styles.text}>
      {tree !== null && roots !== null ? (
        <FieldTreeView {...tree} label={texts.tree.name(title.toLowerCase())} roots={roots} />
      ) : (
        <CodeView
          label={title}
          text={text}
          more={more}
          language={part.language}
          wordWrap={wordWrap}
          matches={matches}
          marked={marked}
          onCaret={link?.chooseChar}
          onEditor={onEditor}
        />
      )}
      {!long.isWhole && (
        <MoreText long={long} sizeBytes={part.sizeBytes} lacksMatch={highlight !== null && matches.length === 0} />
      )}
    </div>
  )
}

/** Returns the index of the character to mark as a syntax error. Only plain text has one, since other languages are reformatted. */
function findErrorIndex({ poison, language }: DecodedPart, { chars, isWhole }: LongText): number | undefined {
  const index = poison?.charIndex
  if (language !== 'plaintext' || index === undefined) return undefined
  const isNotLoadedYet = index >= chars && !isWhole
  if (isNotLoadedYet) return undefined
  // If the text ends too early, its last character is marked.
  return Math.min(index, chars - 1)
}

function useMarkedPart(link: FieldLink | undefined, errorIndex: number | undefined) {
  const chosen = link?.chosen
  return useMemo(() => {
    if (chosen !== undefined) return { ...chosen.field.chars, isRevealed: chosen.origin === 'bytes' }
    return errorIndex === undefined ? undefined : { from: errorIndex, to: errorIndex + 1, isRevealed: true }
  }, [chosen, errorIndex])
}

interface MoreTextProps {
  readonly long: LongText
  readonly sizeBytes: number
  /** A search is active, but the loaded text contains no match. */
  readonly lacksMatch: boolean
}

/** Says how much of a long text is shown, and loads more. */
function MoreText({ long, sizeBytes, lacksMatch }: MoreTextProps) {
  const isAtBound = long.chars >= textCharsMax
  return (
    <div className={styles.more} role="group" aria-label={words.longText}>
      <span className="muted" role="status">
        {long.totalChars === null ? words.first(long.chars, sizeBytes) : words.loaded(long.chars, long.totalChars)}
        {lacksMatch && words.noMatchYet}
      </span>
      {long.totalChars !== null && <progress value={long.chars} max={long.totalChars} aria-label={words.progress} />}
      {long.failure !== undefined && <FailureText failure={long.failure} />}
      <span className="grow" />
      {isAtBound && <span className="muted">{words.tooLong}</span>}
      {!isAtBound && long.isLoading && <Button onClick={long.stop}>{words.stop}</Button>}
      {!isAtBound && !long.isLoading && (
        <>
          <Button onClick={long.loadMore}>{words.loadMore}</Button>
          <Button onClick={long.loadAll}>{words.loadAll}</Button>
        </>
      )}
    </div>
  )
}

/** The characters per request: few enough to append to the editor without a noticeable pause. */
const chunkChars = 262_144
/** The characters that one click on Load more adds. */
const stepChars = 1_048_576
/** The UI shows at most this much of a text. Longer texts can be exported. */
const textCharsMax = 33_554_432

interface LongText {
  /** The pieces after the beginning. */
  readonly more: readonly string[]
  readonly chars: number
  /** Null until the first piece is loaded. */
  readonly totalChars: number | null
  readonly isWhole: boolean
  readonly isLoading: boolean
  readonly failure: Failure | undefined
  readonly loadMore: () => void
  readonly loadAll: () => void
  readonly stop: () => void
}

interface LongTextSource {
  readonly record: RecordId
  readonly part: PartName
  readonly decoder: DecoderChoice
  /** The beginning of the text, which comes with the record. */
  readonly first: string
  readonly isWhole: boolean
}

interface Loaded {
  readonly key: string
  readonly first: string
  readonly more: readonly string[]
  /** The length of `first` and `more`. */
  readonly chars: number
  readonly totalChars: number | null
  readonly isLoading: boolean
  readonly failure: Failure | undefined
}

/** Loads the rest of a long text on demand, chunk by chunk, up to `textCharsMax`. */
function useLongText(source: LongTextSource): LongText {
  const key = JSON.stringify([source.record, source.part, source.decoder])
  const { first } = source
  const fresh: Loaded = {
    key,
    first,
    more: noChunks,
    chars: first.length,
    totalChars: null,
    isLoading: false,
    failure: undefined,
  }
  const [stored, setStored] = useState<Loaded>(fresh)
  const loaded = stored.key === key && stored.first === first ? stored : fresh
  const latest = useLatestValue({ source, loaded })
  const running = useRef<AbortController | undefined>(undefined)

  const stop = useCallback(() => running.current?.abort(), [])
  useEffect(() => stop, [key, stop])
  const load = useCallback(
    async (chars: number) => {
      if (latest.current.loaded.isLoading) return
      const abort = new AbortController()
      running.current = abort
      const start = latest.current.loaded
      const until = Math.min(textCharsMax, start.chars + chars)
      await loadUntil(latest.current.source, start, until, abort.signal, next => {
        if (latest.current.loaded.key === start.key) setStored(next)
      })
    },
    [latest],
  )
  return {
    ...loaded,
    isWhole: source.isWhole || (loaded.totalChars !== null && loaded.chars >= loaded.totalChars),
    loadMore: useCallback(() => void load(stepChars), [load]),
    loadAll: useCallback(() => void load(textCharsMax), [load]),
    stop,
  }
}

const noChunks: readonly string[] = []

async function loadUntil(
  { record, part, decoder }: LongTextSource,
  start: Loaded,
  until: number,
  signal: AbortSignal,
  report: (loaded: Loaded) => void,
): Promise<void> {
  let loaded: Loaded = { ...start, isLoading: true, failure: undefined }
  report(loaded)
  try {
    while (loaded.chars < until && loaded.chars < (loaded.totalChars ?? until)) {
      const input = { ...record, part, decoder, from: loaded.chars, length: Math.min(chunkChars, until - loaded.chars) }
      const { text, totalChars } = await bridge.call('records.text', input, signal)
      loaded = { ...loaded, more: [...loaded.more, text], chars: loaded.chars + text.length, totalChars }
      report(loaded)
      if (text === '') break
    }
    report({ ...loaded, isLoading: false })
  } catch (error) {
    report({ ...loaded, isLoading: false, failure: signal.aborted ? undefined : failureOf(error) })
  }
}
