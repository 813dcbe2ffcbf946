/** One exception of a Java stack trace. */
export interface TraceCause {
  /** Empty if the text does not start with a class name. */
  readonly exception: string
  readonly message: string
  /** The `at …` and `... 12 more` lines, including suppressed exceptions. */
  readonly frames: readonly string[]
}

const causedBy = '\nCaused by: '
/** Java indents with tabs. Jackson's messages have lines that begin with ` at [Source`. */
const firstFrame = /\n(?:\t| {2,})(?:at [\w$]|\.\.\. \d|Suppressed: )/

function parseException(text: string): Omit<TraceCause, 'frames'> & { readonly rest: string } {
  const end = text.search(firstFrame)
  const head = (end < 0 ? text : text.slice(0, end)).trim()
  const [start = '', exception = ''] = /^([A-Za-z_][\w$]{0,200}(?:\.[\w$]{1,200}){1,30})(?::\s|$)/.exec(head) ?? []
  return { exception, message: head.slice(start.length), rest: end < 0 ? '' : text.slice(end) }
}

/** The innermost exception. */
export function rootCause(trace: string): Omit<TraceCause, 'frames'> {
  const at = trace.lastIndexOf(causedBy)
  const { exception, message } = parseException(at < 0 ? trace : trace.slice(at + causedBy.length))
  return { exception, message }
}

/** From the outermost exception to the innermost. */
export const parseStackTrace = (trace: string): TraceCause[] =>
  trace.split(causedBy).map(text => {
    const { rest, ...head } = parseException(text)
    return { ...head, frames: rest.split('\n').flatMap(line => line.trim() || []) }
  })

/** Strips the package from a class name. */
export const simpleClassName = (name: string): string => name.slice(name.lastIndexOf('.') + 1)
