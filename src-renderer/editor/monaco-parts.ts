/**
 * The parts of Monaco that we use. Only `loadMonaco` imports this file, so that it is a separate chunk and does not delay the first paint.
 * Workers are files of this build, because the page's security policy forbids inline scripts and eval.
 */
import * as monaco from 'monaco-editor/editor'
import 'monaco-editor/features/bracketMatching/register'
import 'monaco-editor/features/caretOperations/register'
import 'monaco-editor/features/clipboard/register'
import 'monaco-editor/features/codeEditor/register'
import 'monaco-editor/features/codicon/register'
import 'monaco-editor/features/comment/register'
import 'monaco-editor/features/contextmenu/register'
import 'monaco-editor/features/cursorUndo/register'
import 'monaco-editor/features/diffEditor/register'
import 'monaco-editor/features/find/register'
import 'monaco-editor/features/folding/register'
import 'monaco-editor/features/format/register'
import 'monaco-editor/features/hover/register'
import 'monaco-editor/features/linesOperations/register'
import 'monaco-editor/features/longLinesHelper/register'
import 'monaco-editor/features/multicursor/register'
import 'monaco-editor/features/placeholderText/register'
import 'monaco-editor/features/smartSelect/register'
import 'monaco-editor/features/suggest/register'
// The import above provides only inline completions. This one adds the suggestion list.
import 'monaco-editor/editor/contrib/suggest/browser/suggestController'
import 'monaco-editor/features/toggleTabFocusMode/register'
import 'monaco-editor/features/unicodeHighlighter/register'
import 'monaco-editor/features/wordHighlighter/register'
import 'monaco-editor/features/wordOperations/register'
import 'monaco-editor/features/wordPartOperations/register'
import 'monaco-editor/languages/definitions/csharp/register'
import 'monaco-editor/languages/definitions/go/register'
import 'monaco-editor/languages/definitions/ini/register'
import 'monaco-editor/languages/definitions/java/register'
import 'monaco-editor/languages/definitions/javascript/register'
import 'monaco-editor/languages/definitions/protobuf/register'
import 'monaco-editor/languages/definitions/python/register'
import 'monaco-editor/languages/definitions/shell/register'
import 'monaco-editor/languages/definitions/xml/register'
import 'monaco-editor/languages/definitions/yaml/register'
import { jsonDefaults } from 'monaco-editor/languages/features/json/register'
// oxlint-disable-next-line import/default -- Vite generates the default export
import EditorWorker from 'monaco-editor/editor/editor.worker?worker'
// oxlint-disable-next-line import/default -- Vite generates the default export
import JsonWorker from 'monaco-editor/language/json/json.worker?worker'
import { registerJsonText } from './json-text.ts'

import type * as Monaco from 'monaco-editor/editor'

const themeNames = { light: 'workbench-light', dark: 'workbench-dark' } as const

/** Derives the editor's colours from the UI's design tokens, and updates them when the theme changes. */
function followTheme({ editor }: typeof Monaco): void {
  const root = document.documentElement
  const apply = () => {
    const theme = root.classList.contains('light') ? 'light' : 'dark'
    editor.defineTheme(themeNames[theme], buildTheme(theme, getComputedStyle(root)))
    editor.setTheme(themeNames[theme])
  }
  apply()
  new MutationObserver(apply).observe(root, { attributes: true, attributeFilter: ['class'] })
}

function buildTheme(theme: 'light' | 'dark', style: CSSStyleDeclaration): Monaco.editor.IStandaloneThemeData {
  const colour = (name: string) => style.getPropertyValue(`--${name}`).trim()
  return {
    base: theme === 'light' ? 'vs' : 'vs-dark',
    inherit: true,
    rules: buildSyntaxRules(colour),
    colors: buildColours(colour),
  }
}

/** Returns the value of one of the UI's CSS variables, as `#rrggbb`. */
type ReadColour = (name: string) => string

function buildSyntaxRules(colour: ReadColour): Monaco.editor.ITokenThemeRule[] {
  // A rule colours one kind of syntax token. Monaco expects that colour without the `#`.
  const rule = (scope: string, name: string) => ({ token: scope, foreground: colour(name).slice(1) })
  return [
    rule('', 'text'),
    rule('key', 'key'),
    rule('string.key.json', 'key'),
    rule('string.value.json', 'string'),
    rule('string', 'string'),
    rule('number', 'number'),
    rule('keyword', 'accent'),
    rule('type', 'key'),
    rule('tag', 'key'),
    rule('attribute.name', 'number'),
    rule('attribute.value', 'string'),
    rule('comment', 'faint'),
    rule('delimiter', 'muted'),
    rule('regexp', 'warn'),
  ]
}

/** `alpha` is two hex digits. */
const withAlpha = (colour: string, alpha: string): string => `${colour}${alpha}`

function buildColours(colour: ReadColour): Record<string, string> {
  const panel = colour('panel')
  const raised = colour('raised')
  const line = colour('line')
  const strongLine = colour('line-strong')
  const text = colour('text')
  const accent = colour('accent')
  const selected = colour('selected')
  return {
    focusBorder: accent,
    foreground: text,
    'editor.background': panel,
    'editor.foreground': text,
    'editorGutter.background': panel,
    'editorLineNumber.foreground': colour('faint'),
    'editorLineNumber.activeForeground': text,
    'editorCursor.foreground': accent,
    'editor.selectionBackground': withAlpha(accent, '40'),
    'editor.inactiveSelectionBackground': withAlpha(accent, '26'),
    'editor.lineHighlightBackground': colour('hover'),
    'editor.lineHighlightBorder': withAlpha(panel, '00'),
    'editor.foldBackground': selected,
    'editor.findMatchBackground': withAlpha(colour('warn'), '80'),
    'editor.findMatchHighlightBackground': withAlpha(colour('warn'), '40'),
    'editor.wordHighlightBackground': withAlpha(accent, '26'),
    ...Object.fromEntries([1, 2, 3, 4, 5, 6].map(depth => [`editorBracketHighlight.foreground${depth}`, colour('muted')])),
    'editorBracketMatch.background': withAlpha(accent, '26'),
    'editorBracketMatch.border': withAlpha(accent, '80'),
    'editorIndentGuide.background1': line,
    'editorIndentGuide.activeBackground1': strongLine,
    'editorWidget.background': raised,
    'editorWidget.border': strongLine,
    'editorWidget.foreground': text,
    'editorHoverWidget.background': raised,
    'editorHoverWidget.border': strongLine,
    'editorSuggestWidget.background': raised,
    'editorSuggestWidget.border': strongLine,
    'editorSuggestWidget.selectedBackground': selected,
    'editorSuggestWidget.selectedForeground': text,
    'editorSuggestWidget.highlightForeground': accent,
    'editorSuggestWidget.focusHighlightForeground': accent,
    'editorError.foreground': colour('bad'),
    'editorWarning.foreground': colour('warn'),
    'input.background': panel,
    'input.border': strongLine,
    'input.foreground': text,
    'input.placeholderForeground': colour('faint'),
    'inputOption.activeBackground': selected,
    'inputOption.activeBorder': accent,
    'menu.background': raised,
    'menu.foreground': text,
    'menu.selectionBackground': selected,
    'menu.selectionForeground': text,
    'list.hoverBackground': colour('hover'),
    'list.focusBackground': selected,
    'scrollbar.shadow': withAlpha(panel, '00'),
    'scrollbarSlider.background': withAlpha(strongLine, 'aa'),
    'scrollbarSlider.hoverBackground': strongLine,
    'scrollbarSlider.activeBackground': strongLine,
    'diffEditor.insertedTextBackground': withAlpha(colour('good'), '33'),
    'diffEditor.removedTextBackground': withAlpha(colour('bad'), '33'),
    'diffEditor.insertedLineBackground': withAlpha(colour('good'), '1a'),
    'diffEditor.removedLineBackground': withAlpha(colour('bad'), '1a'),
    'diffEditor.diagonalFill': line,
    'diffEditor.border': line,
    'editorOverviewRuler.border': withAlpha(panel, '00'),
  }
}

globalThis.MonacoEnvironment = {
  getWorker: (_moduleId, label) => (label === 'json' ? new JsonWorker() : new EditorWorker()),
}
jsonDefaults.setDiagnosticsOptions({ validate: true, allowComments: false, enableSchemaRequest: false, schemas: [] })
registerJsonText(monaco)
followTheme(monaco)

export { monaco }
