/**
 * A response that another process has already encoded as JSON. For browsers it is sent unchanged, so that a page of records is not
 * parsed and encoded again.
 */
export class EncodedJson<T> {
  readonly json: string

  constructor(json: string) {
    this.json = json
  }

  read(): T {
    return JSON.parse(this.json) as T
  }
}

export const decodeIfEncoded = <T>(answer: T | EncodedJson<T>): T => (answer instanceof EncodedJson ? answer.read() : answer)
