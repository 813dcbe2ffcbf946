import type { LogRecord } from '../../formats/log-record.ts'

const namedMax = 10

/** Collects the records of aborted and open transactions, for outputs whose format has no place to mark them. */
export class UncommittedRecords {
  #count = 0
  readonly #named: string[] = []

  add(partition: number, { offset, transaction }: LogRecord): void {
    if (transaction === null) return
    this.#count += 1
    if (this.#count <= namedMax) this.#named.push(`${partition}:${offset} ${transaction}`)
  }

  notes(): string[] {
    const named = [...this.#named, ...(this.#count > namedMax ? ['…'] : [])].join(', ')
    return this.#count === 0 ? [] : [`aborted or open transactions wrote ${this.#count} of these records (${named})`]
  }
}
