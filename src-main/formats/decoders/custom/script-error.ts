// Turns an error that a user's decoder script has thrown into one line that says where to look, such as `orders.js, line 3: bad magic`.
// The location is parsed from V8's stack trace.
import { basename } from 'node:path'
import { unescape } from 'node:querystring'

/** The parts of an error that are sent back from the script's thread. */
interface ScriptError {
  readonly message: string
  readonly stack: string
}

const messageCharsMax = 500

/** Rejects a frame of code that was run with `eval`, whose line numbers belong to no file. */
const notEvalFrame = /(?!.*\(eval at )/
/** Matches `    at `, optionally followed by `async ` and by a function's name with its opening parenthesis. */
const framePrefix = /\s+at (?:async )?(?:.*? \()?/
/** Matches a file URL, or a path that starts with a slash, a drive letter or two backslashes. */
const absoluteFile = /(?<file>(?:file:\/\/|\/|[A-Za-z]:\\|\\\\).*?)/
const lineAndColumn = /:(?<line>\d+)(?::\d+\)?)?/
/**
 * Matches a path or file URL with a line number, in a stack frame (`    at decode (file:///app/orders.js:3:9)`) or in the first line of
 * a syntax error's stack (`/app/orders.js:3`).
 */
const stackLocation = new RegExp(
  `^${notEvalFrame.source}(?:${framePrefix.source})?${absoluteFile.source}${lineAndColumn.source}$`,
  'gm',
)

/** Prefers the innermost frame in the user's own files to one in a package. If the stack has no location, only `fileName` is named. */
export function formatScriptError({ message, stack }: ScriptError, fileName: string): string {
  const locations = [...stack.matchAll(stackLocation)].map(match => match.groups as Record<'file' | 'line', string>)
  const location = locations.find(({ file }) => !file.includes('node_modules')) ?? locations[0]
  const where = location === undefined ? fileName : `${toFileName(location.file)}, line ${location.line}`
  return `${where}: ${message.replace(/\s*\n\s*/g, ' ').slice(0, messageCharsMax)}`
}

const toFileName = (file: string): string => (file.startsWith('file:') ? unescape(basename(file)) : basename(file))
