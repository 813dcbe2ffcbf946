import { useEffect, useState, useLayoutEffect, useRef, type RefObject } from 'react'
import type * as MonacoModule from 'monaco-editor/editor'
import { isDesktop } from '../bridge/port.ts'
import { useCommands } from '../widgets/input/commands.ts'

export type Monaco = typeof MonacoModule
export type CodeEditor = MonacoModule.editor.IStandaloneCodeEditor
export type EditorOptions = MonacoModule.editor.IStandaloneEditorConstructionOptions

let loading: Promise<Monaco> | undefined
/** Set once the first editor is being created. That one takes far longer than later ones. */
let inUse: Monaco | undefined

/** Loads Monaco on first use. After a failure, the next call retries. */
function loadMonaco(): Promise<Monaco> {
  loading ??= import('./monaco-parts.ts').then(
    ({ monaco }) => monaco,
    (error: unknown) => {
      loading = undefined
      throw error
    },
  )
  return loading
}

/**
 * Loads Monaco after the next frame has been painted, so that it does not delay that frame. Returns a function that cancels the callback.
 * If Monaco cannot be loaded, the plain text stays.
 */
function loadAfterPaint(onLoaded?: (monaco: Monaco) => void): () => void {
  let isCancelled = false
  const load = async () => {
    const monaco = isCancelled ? undefined : await loadMonaco().catch(() => undefined)
    if (monaco !== undefined && !isCancelled) onLoaded?.(monaco)
  }
  requestAnimationFrame(() => setTimeout(() => void load()))
  return () => void (isCancelled = true)
}

/** Monaco, or undefined while it is loading and in the first frame of the first editor. Show plain text until then. */
export function useMonaco(): Monaco | undefined {
  const [monaco, setMonaco] = useState(inUse)
  useEffect(() => (monaco === undefined ? loadAfterPaint(loaded => setMonaco((inUse = loaded))) : undefined), [monaco])
  return monaco
}

/** Returns a function to call when the user is likely to need an editor soon. Monaco is then loaded, but not before `canLoad`. */
export function useMonacoPreload(canLoad: boolean): () => void {
  const [isWanted, setWanted] = useState(loading !== undefined)
  useEffect(() => (isWanted && canLoad ? loadAfterPaint() : undefined), [isWanted, canLoad])
  return () => setWanted(true)
}

export const createCommonOptions = (): EditorOptions => ({
  automaticLayout: true,
  // The desktop app shows the native menu instead, because a page may not read the clipboard there.
  contextmenu: !isDesktop(),
  fontFamily: '"JetBrains Mono Variable", ui-monospace, monospace',
  fontSize: 12,
  lineHeight: 18,
  fontLigatures: false,
  minimap: { enabled: false },
  scrollBeyondLastLine: false,
  scrollbar: { verticalScrollbarSize: 10, horizontalScrollbarSize: 10, useShadows: false, alwaysConsumeMouseWheel: false },
  overviewRulerLanes: 0,
  hideCursorInOverviewRuler: true,
  renderLineHighlight: 'none',
  renderControlCharacters: true,
  // Payloads are data, so links and colours in them are not interactive.
  links: false,
  colorDecorators: false,
  // Highlight invisible characters only. Letters of other alphabets are normal.
  unicodeHighlight: { ambiguousCharacters: false, invisibleCharacters: true, nonBasicASCII: false },
  unusualLineTerminators: 'off',
  wordBasedSuggestions: 'off',
  occurrencesHighlight: 'off',
  stickyScroll: { enabled: false },
  fixedOverflowWidgets: true,
  // Use a text area, which other programs and our tests can work with, instead of the newer EditContext.
  editContext: false,
})

/** Maps the language names of our views and snippets to Monaco's. */
export const monacoLanguage = (name: string): string => aliases[name] ?? name
const aliases: Readonly<Record<string, string>> = {
  text: 'plaintext',
  bash: 'shell',
  sh: 'shell',
  js: 'javascript',
  typescript: 'javascript',
  properties: 'ini',
  'c#': 'csharp',
}

/** Creates an editor in the element that gets the `host` ref. Changes to `options` after the first render are ignored. */
export function useEditor(
  monaco: Monaco | undefined,
  options: EditorOptions,
): { readonly host: RefObject<HTMLDivElement | null>; readonly editor: CodeEditor | undefined } {
  const host = useRef<HTMLDivElement>(null)
  const initialOptions = useRef(options)
  const [editor, setEditor] = useState<CodeEditor | undefined>(undefined)
  useLayoutEffect(() => {
    if (monaco === undefined || host.current === null) return undefined
    const created = monaco.editor.create(host.current, { ...createCommonOptions(), model: null, ...initialOptions.current })
    setEditor(created)
    return () => {
      setEditor(undefined)
      created.dispose()
    }
  }, [monaco])
  useSelectAll(editor)
  return { host, editor }
}

/** The native Select All would select only the few lines in Monaco's hidden text area. */
function useSelectAll(editor: CodeEditor | undefined): void {
  const [hasFocus, setFocus] = useState(false)
  useEffect(() => {
    const subscriptions = [editor?.onDidFocusEditorText(() => setFocus(true)), editor?.onDidBlurEditorText(() => setFocus(false))]
    return () => subscriptions.forEach(subscription => subscription?.dispose())
  }, [editor])
  const selectAll = () => {
    const range = editor?.getModel()?.getFullModelRange()
    if (range !== undefined) editor?.setSelection(range)
  }
  useCommands({ selectAll: hasFocus ? selectAll : undefined })
}
