import { JsonProcess } from './json-process.ts'

/**
 * One member of a consumer group in a process of its own (member.py, kafkajs-member.mjs): the partitions it owns and the values
 * it has read.
 */
export class GroupMember {
  readonly #process: JsonProcess
  readonly read: string[] = []
  readonly errors: string[] = []
  /** As `topic-partition`; undefined until the first assignment. */
  owned: readonly string[] | undefined
  /** How often it received an assignment. */
  changes = 0
  isLeft = false

  constructor(command: string, args: readonly string[]) {
    this.#process = new JsonProcess(command, args, line => this.#handle(line))
  }

  #handle(line: Readonly<Record<string, unknown>>): void {
    if (Array.isArray(line.read)) this.read.push(...line.read.map(String))
    if (Array.isArray(line.owned)) {
      this.owned = line.owned.map(String)
      this.changes++
    }
    if (line.error !== undefined) this.errors.push(JSON.stringify(line))
    if (line.left === true) this.isLeft = true
  }

  async leave(): Promise<void> {
    const status = await this.#process.finish()
    if (!this.isLeft) throw new Error(`a member ended with status ${status} instead of leaving: ${this.#process.stderr}`)
  }

  async kill(): Promise<void> {
    await this.#process.kill()
  }

  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process.process.kill(name)
  }

  get text(): string {
    return `${this.owned?.join(' ') ?? 'no assignment'}; ${this.read.length} read; ${this.errors.slice(-3).join(' ')} ${this.#process.stderr.slice(-500)}`
  }
}

/** Whether each of the partitions `all` has exactly one owner, and no member is without partitions. */
export function isFullyAssigned(members: readonly GroupMember[], all: readonly string[]): boolean {
  const owned = members.flatMap(member => member.owned ?? [])
  const isFair = members.every(member => (member.owned?.length ?? 0) > 0)
  return isFair && owned.length === all.length && all.every(partition => owned.includes(partition))
}
