import { once } from 'node:events'
import { Worker } from 'node:worker_threads'

/**
 * Returns the positions at which each block may have a secret. `ends` are the ends of the blocks in `bytes`. Its source text also runs in
 * a thread, so it must not use anything else from this file.
 */
function findCandidates(bytes: Uint8Array, ends: readonly number[]): number[][] {
  const pattern =
    /(?:passw(?:or)?d|passphrase|pwd|secret|token|(?:api|access|private)[._-]?key)\\*["']?\s?[=:]|:\/\/[^\s/@:"]{0,100}:[^\s"/]{1,200}@|PRIVATE KEY|(?:Bearer|Basic) \w/gi
  const perBlockMax = 200
  return ends.map((end, block) => {
    const start = ends[block - 1] ?? 0
    const positions: number[] = []
    for (const { index } of Buffer.from(bytes.buffer).toString('latin1', start, end).matchAll(pattern))
      if (positions.push(start + index) === perBlockMax) break
    return positions
  })
}

const program = `import { parentPort } from 'node:worker_threads'
parentPort.on('message', ({ bytes, ends }) =>
  parentPort.postMessage({ bytes, candidates: (${String(findCandidates)})(bytes, ends) }, [bytes.buffer]))`

/** Starting a thread costs as much as searching this many bytes. */
const threadAfterBytes = 8_000_000

/** Searches blocks of records for text that may be a secret. In a large slice, it does so on another core. */
export class CandidateSearch {
  /** The blocks of the last search, one after the other. The thread borrows this memory: copying into shared memory is slower. */
  bytes = Buffer.from(new ArrayBuffer(0))
  #searchedBytes = 0
  #thread: Worker | undefined

  /** Copies the blocks before it returns. Searches must not overlap. */
  async search(blocks: readonly Uint8Array[]): Promise<{ ends: number[]; candidates: number[][] }> {
    let sizeBytes = 0
    const ends = blocks.map(block => (sizeBytes += block.length))
    if (sizeBytes > this.bytes.length) this.bytes = Buffer.from(new ArrayBuffer(Math.ceil(sizeBytes * 1.25)))
    for (const [index, block] of blocks.entries()) this.bytes.set(block, ends[index - 1] ?? 0)
    this.#searchedBytes += sizeBytes
    if (this.#searchedBytes < threadAfterBytes) return { ends, candidates: findCandidates(this.bytes, ends) }
    this.#thread ??= new Worker(new URL(`data:text/javascript,${encodeURIComponent(program)}`), { execArgv: [] })
    this.#thread.postMessage({ bytes: this.bytes, ends }, [this.bytes.buffer])
    const [{ bytes, candidates }] = (await once(this.#thread, 'message')) as [
      { bytes: Uint8Array<ArrayBuffer>; candidates: number[][] },
    ]
    this.bytes = Buffer.from(bytes.buffer)
    return { ends, candidates }
  }

  close(): void {
    void this.#thread?.terminate()
  }
}
