import type { Disk } from '../../../broker-core/kafka/env/disk.ts'

/** For processes that use no files. */
export const noDisk: Disk = new Proxy({} as Disk, {
  get(_, name) {
    throw new Error(`a file is touched: ${String(name)}`)
  },
})
