import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The version of every package. `package.json` is its only source. */
export const { version } = JSON.parse(readFileSync(join(import.meta.dirname, '..', '..', '..', 'package.json'), 'utf8')) as {
  version: string
}
