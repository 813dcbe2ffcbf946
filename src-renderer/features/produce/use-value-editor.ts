// Configures the Monaco editor for the value of a record that is being produced. It inserts nothing that the user has not typed, and it
// marks a type mismatch: a JSON field whose type differs from that in the topic's other records, such as `"12"` instead of `12`.
import { useEffect, useState } from 'react'
import type { TypeMismatch } from './value-warning.ts'
import styles from './produce.module.css'
import type { CodeEditor } from '../../editor/monaco.ts'

/** Returns the editor, which is undefined until it has loaded, and the setter to call with it then. `text` is the editor's content. */
export function useValueEditor(text: string, mismatch: TypeMismatch | undefined) {
  const [editor, setEditor] = useState<CodeEditor | undefined>(undefined)
  useEffect(() => {
    editor?.updateOptions({
      autoClosingBrackets: 'never',
      autoClosingQuotes: 'never',
      autoSurround: 'never',
      quickSuggestions: false,
      suggestOnTriggerCharacters: false,
    })
  }, [editor])
  useMismatchMark(editor, text, mismatch)
  return [editor, setEditor] as const
}

/** Highlights the line of a JSON field whose type is unusual for the topic, and adds a remark such as `usually a number` after it. */
function useMismatchMark(editor: CodeEditor | undefined, text: string, mismatch: TypeMismatch | undefined): void {
  // `mismatch.at` is an index into the text. Line numbers start at 1.
  const mismatchLine = mismatch === undefined ? undefined : text.slice(0, mismatch.at).split(/\r\n?|\n/).length
  const remark = mismatch?.remark
  useEffect(() => {
    const model = editor?.getModel()
    if (editor === undefined || !model || mismatchLine === undefined || mismatchLine > model.getLineCount()) return undefined
    const range = {
      startLineNumber: mismatchLine,
      startColumn: 1,
      endLineNumber: mismatchLine,
      endColumn: model.getLineMaxColumn(mismatchLine),
    }
    const inlineRemark = { content: `    ${remark}`, inlineClassName: styles.remark ?? '' }
    const decorations = editor.createDecorationsCollection([
      { range, options: { isWholeLine: true, className: styles.mismatchLine ?? '', after: inlineRemark } },
    ])
    return () => decorations.clear()
    // `text` is a dependency because setting the text programmatically also clears the decorations.
  }, [editor, mismatchLine, remark, text])
}
