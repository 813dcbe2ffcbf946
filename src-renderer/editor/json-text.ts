import type * as Monaco from 'monaco-editor/editor'

/** Syntax highlighting for read-only JSON. Monaco's own JSON mode would send the whole text to its language service. */
export const jsonTextLanguage = 'json-text'

export function registerJsonText({ languages }: typeof Monaco): void {
  // No brackets are declared, because Monaco would match those of the whole text before it draws the first line.
  languages.register({ id: jsonTextLanguage })
  languages.setMonarchTokensProvider(jsonTextLanguage, {
    tokenizer: {
      root: [
        // A string that is followed by a colon is a key. Any other string may lack its closing quote.
        [/"(?:[^"\\]|\\.)*"(?=\s*:)/, 'key'],
        [/"(?:[^"\\]|\\.)*"?/, 'string'],
        [/-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/, 'number'],
        [/\b(?:true|false|null)\b/, 'keyword'],
        [/[{}[\],:]/, 'delimiter'],
      ],
    },
  })
}
