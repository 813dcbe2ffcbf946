import { useEffect, useRef } from 'react'
import { jsonTextLanguage } from './json-text.ts'
import { monacoLanguage, useMonaco, type CodeEditor, type Monaco, useEditor } from './monaco.ts'
import { PlainText } from './plain-text.tsx'
import { pieceChars, textChange, type TextChange, type ShownPieces } from './text-change.ts'
import styles from './editor.module.css'

export interface CodeViewProps {
  /** Accessible name. */
  readonly label: string
  readonly text: string
  /** Further pieces of the text. A new piece is appended without replacing the text before it. */
  readonly more?: readonly string[]
  /** A Monaco language id, or an alias that our code snippets use. */
  readonly language?: string
  readonly wordWrap?: boolean
  readonly lineNumbers?: boolean
  /** Characters to highlight. The view scrolls to them if `isRevealed`. */
  readonly marked?: MarkedPart | undefined
  /** The matches of a search. The view scrolls to the first. */
  readonly matches?: readonly Pick<MarkedPart, 'from' | 'to'>[]
  /** Called with the character offset when the user moves the cursor. */
  readonly onCaret?: ((char: number) => void) | undefined
  /** Receives the editor instance for commands such as find, and undefined when it is disposed. */
  readonly onEditor?: (editor: CodeEditor | undefined) => void
}

interface MarkedPart {
  readonly from: number
  /** Exclusive. */
  readonly to: number
  readonly isRevealed: boolean
}

/** A read-only code view with syntax highlighting, folding and find. Shows plain text until Monaco is loaded. */
export function CodeView(props: CodeViewProps) {
  const { label, text, more = noPieces, language = 'plaintext', wordWrap = false, lineNumbers = true, marked, onEditor } = props
  const monaco = useMonaco()
  const { host, editor } = useEditor(monaco, {
    readOnly: true,
    domReadOnly: true,
    foldingStrategy: 'indentation',
    showFoldingControls: 'mouseover',
    foldingMaximumRegions: 20_000,
    stopRenderingLineAfter: lineCharsMax,
    lineNumbersMinChars: 4,
    guides: { indentation: false },
    cursorStyle: 'line-thin',
  })
  const shownContent = useRef<ShownPieces>(emptyContent)

  useEffect(() => {
    if (monaco === undefined || editor === undefined) return undefined
    const model = monaco.editor.createModel('', toViewLanguage(language))
    editor.setModel(model)
    shownContent.current = emptyContent
    return () => model.dispose()
  }, [monaco, editor, language])
  useEffect(() => {
    if (monaco === undefined || editor === undefined) return
    const content = { text, more }
    limitFeaturesForLongText(monaco, editor, pieceChars(content))
    // If only pieces were added, they are appended, which keeps the scroll position. Any other change replaces the text.
    applyTextChange(monaco, editor, textChange(shownContent.current, content))
    shownContent.current = content
  }, [monaco, editor, text, more, language])
  useEffect(() => {
    // Monaco decides by itself to wrap lines that it considers too long. This override stops it.
    const wrap = wordWrap ? 'on' : 'off'
    editor?.updateOptions({ ariaLabel: label, wordWrapOverride1: wrap, lineNumbers: lineNumbers ? 'on' : 'off' })
  }, [editor, label, wordWrap, lineNumbers])
  useEffect(() => {
    onEditor?.(editor)
    return () => onEditor?.(undefined)
  }, [editor, onEditor])

  useMatches(monaco, editor, props)
  useMarked(monaco, editor, marked)
  useCaret(monaco, editor, props.onCaret)

  if (monaco === undefined) return <PlainText label={label} text={text} wordWrap={wordWrap} />
  return (
    <div className={styles.host}>
      <div ref={host} />
    </div>
  )
}

/** Monaco stops rendering an unwrapped line after this many characters. */
const lineCharsMax = 10_000

/** Highlights the matches of a search, and scrolls to the first. */
function useMatches(monaco: Monaco | undefined, editor: CodeEditor | undefined, props: CodeViewProps): void {
  const { matches, text, language, wordWrap } = props
  useEffect(() => {
    const model = editor?.getModel()
    if (!monaco || !editor || !model || matches === undefined) return undefined
    const options = { className: styles.match ?? '' }
    const collection = editor.createDecorationsCollection(
      matches.map(match => ({ range: toMonacoRange(monaco, model, match), options })),
    )
    return () => collection.clear()
  }, [monaco, editor, matches, language])
  // A separate effect from the decorations, so that loading more text with more matches does not scroll back.
  const { from, to } = matches?.[0] ?? {}
  useEffect(() => {
    const model = editor?.getModel()
    if (!monaco || !editor || !model || from === undefined || to === undefined) return undefined
    const range = toMonacoRange(monaco, model, { from, to })
    // A match beyond the rendered part of a long line is visible only with wrapping. Override 2 takes precedence over override 1.
    if (range.endColumn > lineCharsMax) editor.updateOptions({ wordWrapOverride2: 'on' })
    const reveal = () => {
      editor.revealRangeInCenterIfOutsideViewport(range, monaco.editor.ScrollType.Immediate)
      return editor.getScrollTop()
    }
    let revealedScrollTopPx = reveal()
    // Keep the match in view when the editor is resized, unless the user has scrolled away from it.
    const resizeListener = editor.onDidLayoutChange(() => {
      if (editor.getScrollTop() === revealedScrollTopPx) revealedScrollTopPx = reveal()
    })
    return () => {
      resizeListener.dispose()
      editor.updateOptions({ wordWrapOverride2: 'inherit' })
    }
  }, [monaco, editor, from, to, text, language, wordWrap])
}

const toMonacoRange = (
  monaco: Monaco,
  model: NonNullable<ReturnType<CodeEditor['getModel']>>,
  { from, to }: Pick<MarkedPart, 'from' | 'to'>,
) => monaco.Range.fromPositions(model.getPositionAt(from), model.getPositionAt(to))

function useMarked(monaco: Monaco | undefined, editor: CodeEditor | undefined, marked: MarkedPart | undefined): void {
  useEffect(() => {
    const model = editor?.getModel()
    if (monaco === undefined || editor === undefined || model === null || model === undefined || marked === undefined)
      return undefined
    const range = toMonacoRange(monaco, model, marked)
    const collection = editor.createDecorationsCollection([{ range, options: { className: styles.marked ?? '' } }])
    if (marked.isRevealed) editor.revealRangeInCenterIfOutsideViewport(range)
    return () => collection.clear()
  }, [monaco, editor, marked])
}

/** Reports cursor moves made by the user, but not those caused by a change of text. */
function useCaret(
  monaco: Monaco | undefined,
  editor: CodeEditor | undefined,
  onCaret: ((char: number) => void) | undefined,
): void {
  useEffect(() => {
    if (monaco === undefined || editor === undefined || onCaret === undefined) return undefined
    const subscription = editor.onDidChangeCursorPosition(({ reason, position }) => {
      const model = editor.getModel()
      if (reason === monaco.editor.CursorChangeReason.Explicit && model !== null) onCaret(model.getOffsetAt(position))
    })
    return () => subscription.dispose()
  }, [monaco, editor, onCaret])
}

/** Monaco computes colours, folding and brackets for the whole text, so longer texts are shown without them. */
const richCharsMax = 1_048_576

function limitFeaturesForLongText(monaco: Monaco, editor: CodeEditor, chars: number): void {
  const isRich = chars <= richCharsMax
  const model = editor.getModel()
  editor.updateOptions({ folding: isRich, matchBrackets: isRich ? 'near' : 'never' })
  if (!isRich && model !== null && model.getLanguageId() !== 'plaintext') monaco.editor.setModelLanguage(model, 'plaintext')
}

const toViewLanguage = (language: string): string => (language === 'json' ? jsonTextLanguage : monacoLanguage(language))

const noPieces: readonly string[] = []
const emptyContent: ShownPieces = { text: '', more: noPieces }

function applyTextChange(monaco: Monaco, editor: CodeEditor, change: TextChange): void {
  const model = editor.getModel()
  if (model === null || change.kind === 'none') return
  if (change.kind === 'append') {
    const end = model.getFullModelRange().getEndPosition()
    model.applyEdits([{ range: monaco.Range.fromPositions(end), text: change.text }])
    return
  }
  model.setValue(change.text)
  editor.setScrollPosition({ scrollTop: 0, scrollLeft: 0 })
}
