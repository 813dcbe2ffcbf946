/** One exception of a Java stack trace. */
export interface TraceCause {
  /** Empty if the text does not start with a class name. */
  readonly exception: string
  readonly message: string
  /** The `at …` and `... 12 more` lines, including suppressed exceptions. */
  readonly frames: readonly string[]
}

const causedBy = '\nCaused by: '
/**
 * Matches the first stack frame: a line that starts with `at`, `... 12` or `Suppressed:`. It must be indented by a tab or several spaces,
 * because Jackson's error messages have lines that begin with ` at [Source` but are not frames.
 */
const firstFramePattern = /\n(?:\t| {2,})(?:at [\w$]|\.\.\. \d|Suppressed: )/
/** Captures a qualified class name at the start of a text, as in `java.io.IOException: Broken pipe`. */
const classNamePattern = /^([A-Za-z_][\w$]{0,200}(?:\.[\w$]{1,200}){1,30})(?::\s|$)/

/** Splits the text of one exception into its class, its message and the text of its frames. */
function parseException(text: string): Omit<TraceCause, 'frames'> & { readonly framesText: string } {
  const framesStart = text.search(firstFramePattern)
  const head = (framesStart < 0 ? text : text.slice(0, framesStart)).trim()
  const [classPrefix = '', exception = ''] = classNamePattern.exec(head) ?? []
  return { exception, message: head.slice(classPrefix.length), framesText: framesStart < 0 ? '' : text.slice(framesStart) }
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
    const { framesText, ...head } = parseException(text)
    return { ...head, frames: framesText.split('\n').flatMap(line => line.trim() || []) }
  })

/** Strips the package from a class name. */
export const simpleClassName = (name: string): string => name.slice(name.lastIndexOf('.') + 1)
