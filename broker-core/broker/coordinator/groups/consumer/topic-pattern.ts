import { RE2JS, RE2JSException } from 're2js'

/**
 * The regular expression with which a member subscribes to topics, in RE2 syntax (CG-10). RE2 matches in linear time. With a
 * backtracking engine, a member could block the broker with a malicious pattern.
 */
interface TopicPattern {
  /** Whether the pattern matches the whole name. */
  matches(name: string): boolean
}

export class PatternError extends Error {
  override readonly name = 'PatternError'
}

/** Throws PatternError for syntax that RE2 does not have (look-around, back references) and for patterns that are too large. */
export function topicPattern(source: string): TopicPattern {
  try {
    const pattern = RE2JS.compile(source)
    return { matches: name => pattern.matches(name) }
  } catch (error) {
    if (error instanceof RE2JSException) throw new PatternError(error.message)
    throw error
  }
}
