/**
 * Bytes that do not have the expected format, or a value that the format cannot carry. Thrown by Reader, Writer and everything
 * built on them; the connection that caused it is closed.
 */
export class WireFormatError extends Error {
  override readonly name = 'WireFormatError'
}

/** A value for a field that the version of the message does not have. */
export class FieldNotInVersion extends WireFormatError {
  /** The later version that adds the field; undefined if the field was removed. */
  readonly addedIn: number | undefined

  /** `since` is the first version that has the field. */
  constructor(field: string, version: number, since = 0) {
    super(`version ${version} has no field ${field}`)
    this.addedIn = since > version ? since : undefined
  }
}

/** Returns the result of `read`, or undefined if it throws a WireFormatError. */
export function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}
