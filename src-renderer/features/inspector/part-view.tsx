import { useMemo } from 'react'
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
import { type LongText, noChunks, textCharsMax, useLongText } from './use-long-text.ts'

const partTexts = texts.part

/** The display options that apply to every part of a record. A part is the key, the value or a header. */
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
  if (part === null) return <NullPart title={title} isTombstone={props.name === 'value'} />
  if (part.sizeBytes === 0) return <EmptyState title={partTexts.empty(title)}>{partTexts.emptyHint}</EmptyState>
  return <Panes {...props} part={part} />
}

/** Shows the decoded text and the hex dump side by side, or only one of them. */
function Panes(props: PartViewProps & { readonly part: DecodedPart }) {
  const { part, title, record, name, decoder } = props
  const isOnlyBytes = part.text === null || part.decoder === 'hex'
  const showsTextAndBytes = props.showHex && !isOnlyBytes
  // When the user picks a field in the text or in the bytes, the field link highlights it in both. It needs both panes.
  const fieldLink = useFieldLink({ record, part: name, decoder })
  const activeLink = showsTextAndBytes ? fieldLink : undefined
  return (
    <div className={styles.part}>
      <DecodingBanners part={part} decoder={decoder} damage={props.damage} />
      <div className={styles.panes} data-both={showsTextAndBytes}>
        {!isOnlyBytes && <TextPane {...props} part={part} link={activeLink} />}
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
    </div>
  )
}

/** Warns if the part cannot be decoded or does not match its schema, or if its schema was guessed or not validated. */
function DecodingBanners({ part, decoder, damage }: Pick<TextPaneProps, 'part' | 'decoder' | 'damage'>) {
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

interface TextPaneProps extends PartViewProps {
  readonly part: DecodedPart
  /** Highlights the same field in the text and in the bytes. Only set while both are shown. */
  readonly link: FieldLink | undefined
}

/** Shows the decoded text, in an editor or as a tree. A long text comes with only its first chunk, and the user can load the rest. */
function TextPane(props: TextPaneProps) {
  const { record, name, title, part, decoder, wordWrap, highlight, tree, link, onEditor } = props
  const longText = useLongText({ record, part: name, decoder, firstChunk: part.text ?? '', isWhole: !part.truncated })
  const treeNodes = useTreeNodes(props, longText)
  const { text, appendedChunks } = useEditorText(props, longText)
  const matches = useMemo(
    () => (highlight === null ? [] : textMatches([text, ...appendedChunks], highlight)),
    [text, appendedChunks, highlight],
  )
  const markedRange = useMarkedRange(link, findErrorIndex(part, longText))
  return (
    <div className={styles.text}>
      {tree !== null && treeNodes !== null ? (
        <FieldTreeView {...tree} label={texts.tree.name(title.toLowerCase())} roots={treeNodes} />
      ) : (
        <CodeView
          label={title}
          text={text}
          more={appendedChunks}
          language={part.language}
          wordWrap={wordWrap}
          matches={matches}
          marked={markedRange}
          onCaret={link?.chooseChar}
          onEditor={onEditor}
        />
      )}
      {!longText.isWhole && (
        <MoreText longText={longText} sizeBytes={part.sizeBytes} lacksMatch={highlight !== null && matches.length === 0} />
      )}
    </div>
  )
}

/** Parsing the whole text again for every chunk would be slow, so the tree and the XML indentation ignore later chunks during loading. */
const listChunksToParse = ({ isLoading, laterChunks }: LongText): readonly string[] => (isLoading ? noChunks : laterChunks)

/** Returns the top-level nodes of the tree, or null if the part is shown as text. */
function useTreeNodes({ name, part, tree }: TextPaneProps, longText: LongText) {
  const firstChunk = part.text ?? ''
  const laterChunks = listChunksToParse(longText)
  const hasAllChunks = longText.isWhole && !longText.isLoading
  const truncated = part.truncated && !hasAllChunks
  const isKeyOrValue = name === 'key' || name === 'value'
  // Only a key or a value can be shown as a tree, whose paths then start with that name. `rootName` is null if no tree is shown.
  const rootName = tree !== null && isKeyOrValue && hasTree(part) ? name : null
  return useMemo(
    () => rootName && listPartNodes(rootName, { language: part.language, text: firstChunk + laterChunks.join(''), truncated }),
    [rootName, part.language, firstChunk, laterChunks, truncated],
  )
}

/**
 * Returns the editor's text, and the chunks to append to it. XML is indented as a whole, so its text includes all chunks. While the bytes
 * are shown next to it, XML is not indented, because its characters must then keep their positions.
 */
function useEditorText({ part, link }: TextPaneProps, longText: LongText) {
  const firstChunk = part.text ?? ''
  const laterChunks = listChunksToParse(longText)
  const isBesideBytes = link !== undefined
  const isIndented = part.language === 'xml' && !isBesideBytes
  const text = useMemo(
    () => (isIndented ? indentXml(firstChunk + laterChunks.join('')) : firstChunk),
    [isIndented, firstChunk, laterChunks],
  )
  return { text, appendedChunks: isIndented ? noChunks : longText.laterChunks }
}

/**
 * Returns the index of the character at which a poison record has a syntax error. The index refers to the original text, so it only applies
 * to plain text, which is not reformatted.
 */
function findErrorIndex({ poison, language }: DecodedPart, { chars: loadedChars, isWhole }: LongText): number | undefined {
  const index = poison?.charIndex
  if (language !== 'plaintext' || index === undefined) return undefined
  const isNotLoadedYet = index >= loadedChars && !isWhole
  if (isNotLoadedYet) return undefined
  // If the text ends too early, its last character is marked.
  return Math.min(index, loadedChars - 1)
}

/**
 * Returns the characters to mark: the field that the user chose in either pane, or else the syntax error. With `isRevealed`, the
 * editor scrolls to them, which is unnecessary if the user has clicked them in the text.
 */
function useMarkedRange(link: FieldLink | undefined, errorIndex: number | undefined) {
  const chosenField = link?.chosen
  return useMemo(() => {
    if (chosenField !== undefined) return { ...chosenField.field.chars, isRevealed: chosenField.origin === 'bytes' }
    return errorIndex === undefined ? undefined : { from: errorIndex, to: errorIndex + 1, isRevealed: true }
  }, [chosenField, errorIndex])
}

interface MoreTextProps {
  readonly longText: LongText
  readonly sizeBytes: number
  /** A search is active, but the loaded text contains no match. */
  readonly lacksMatch: boolean
}

/** Says how much of a long text is shown, and loads more. */
function MoreText({ longText, sizeBytes, lacksMatch }: MoreTextProps) {
  const isAtLimit = longText.chars >= textCharsMax
  return (
    <div className={styles.more} role="group" aria-label={partTexts.longText}>
      <span className="muted" role="status">
        {longText.totalChars === null
          ? partTexts.first(longText.chars, sizeBytes)
          : partTexts.loaded(longText.chars, longText.totalChars)}
        {lacksMatch && partTexts.noMatchYet}
      </span>
      {longText.totalChars !== null && (
        <progress value={longText.chars} max={longText.totalChars} aria-label={partTexts.progress} />
      )}
      {longText.failure !== undefined && <FailureText failure={longText.failure} />}
      <span className="grow" />
      {isAtLimit && <span className="muted">{partTexts.tooLong}</span>}
      {!isAtLimit && longText.isLoading && <Button onClick={longText.stop}>{partTexts.stop}</Button>}
      {!isAtLimit && !longText.isLoading && (
        <>
          <Button onClick={longText.loadMore}>{partTexts.loadMore}</Button>
          <Button onClick={longText.loadAll}>{partTexts.loadAll}</Button>
        </>
      )}
    </div>
  )
}
