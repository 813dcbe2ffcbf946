import type { CodeEditor } from '../../editor/monaco.ts'
import type { DecodedPart } from '../../../src-main/contract/views/records.ts'
import { type DecoderChoice, decoderTitle } from '../../common/decoders/decoder-choice.ts'
import { Banner, EmptyState } from '../../widgets/display/states.tsx'
import type { RecordId } from '../../common/records/compare-pair.ts'
import type { TreeOptions } from './field-tree.tsx'
import { HexPane } from './hex/hex-pane.tsx'
import type { PartName } from '../../common/records/read-part.ts'
import { useFieldLink } from './use-field-link.ts'
import { TextPane } from './text-pane.tsx'
import { texts } from './texts.ts'
import styles from './inspector.module.css'

const partTexts = texts.part

/** The display options that apply to every part of a record. A part is the key, the value or a header. */
export interface TextOptions {
  readonly wordWrap: boolean
  readonly showHex: boolean
  readonly highlight: RegExp | null
  /** Null if the user prefers text. */
  readonly tree: TreeOptions | null
  /** Receives the editor that shows the text. */
  readonly onEditor: (editor: CodeEditor | undefined) => void
}

export interface PartViewProps extends TextOptions {
  readonly record: RecordId
  readonly name: PartName
  /** For example `Value`, `Key` or `Header trace-id`. */
  readonly title: string
  /** Null if the record's key, value or header value is null. */
  readonly part: DecodedPart | null
  readonly decoder: DecoderChoice
  /** Set if the record is damaged. Explains why there are only bytes. */
  readonly damage?: string | undefined
}

/** Shows a key, value or header as text, as bytes, or both. Bytes are shown even if decoding failed. */
export function PartView(props: PartViewProps) {
  const { part, title } = props
  if (part === null) return <NullPart title={title} isTombstone={props.name === 'value'} />
  if (part.sizeBytes === 0) return <EmptyState title={partTexts.empty(title)}>{partTexts.emptyHint}</EmptyState>
  return <Panes {...props} part={part} />
}

type PanesProps = PartViewProps & { readonly part: DecodedPart }

/** Shows the decoded text and the hex dump side by side, or only one of them. */
function Panes(props: PanesProps) {
  const { part, title, record, name, decoder } = props
  const isOnlyBytes = part.text === null || part.decoder === 'hex'
  const showsTextAndBytes = props.showHex && !isOnlyBytes
  // When the user picks a field in the text or in the bytes, the field link highlights it in both. It needs both panes.
  const fieldLink = useFieldLink({ record, part: name, decoder })
  const activeLink = showsTextAndBytes ? fieldLink : undefined
  return (
    <div className={styles.part}>
      <div className={styles.panes} data-both={showsTextAndBytes}>
        {!isOnlyBytes && <TextPane {...props} link={activeLink} />}
        {(props.showHex || isOnlyBytes) && (
          <HexPane
            key={JSON.stringify([record, name])}
            label={texts.bytes.of(title.toLowerCase())}
            record={record}
            part={name}
            totalBytes={part.sizeBytes}
            link={activeLink}
          />
        )}
      </div>
      <DecodingBanners part={part} decoder={decoder} damage={props.damage} />
    </div>
  )
}

/** Warns if the part cannot be decoded or does not match its schema, or if its schema was guessed or not validated. */
function DecodingBanners({ part, decoder, damage }: Pick<PanesProps, 'part' | 'decoder' | 'damage'>) {
  // A poison record breaks its topic's usual format. The inspector has a separate banner for that, so the warnings about a decoding
  // failure and a schema mismatch (`misfit`) are left out.
  const isPoisonRecord = part.poison !== undefined
  const usedDecoder = decoder === 'auto' ? part.decoder : decoder
  return (
    <>
      {part.failure !== null && !isPoisonRecord && (
        <Banner tone={damage === undefined ? 'warn' : 'bad'}>
          {damage ?? partTexts.unreadable(decoderTitle(usedDecoder), part.failure)}
        </Banner>
      )}
      {part.misfit !== undefined && !isPoisonRecord && (
        <Banner tone="warn">{partTexts.misfit(schemaName(part), part.misfit)}</Banner>
      )}
      {part.schemaNote !== undefined && <Banner tone="info">{part.schemaNote}</Banner>}
      {part.schemaGuess !== undefined && <Banner tone="warn">{part.schemaGuess}</Banner>}
      {part.unchecked !== undefined && <Banner tone="warn">{partTexts.unchecked(schemaName(part), part.unchecked)}</Banner>}
    </>
  )
}

const schemaName = ({ schema }: DecodedPart): string =>
  schema === undefined ? partTexts.itsSchema : texts.facts.schema(schema.subject, schema.version)

const NullPart = ({ title, isTombstone }: { readonly title: string; readonly isTombstone: boolean }) =>
  isTombstone ? (
    <EmptyState title={partTexts.tombstone}>{partTexts.tombstoneHint}</EmptyState>
  ) : (
    <EmptyState title={partTexts.null(title)}>{partTexts.nullHint(title)}</EmptyState>
  )
