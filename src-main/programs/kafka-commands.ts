import type * as Code from './commands-code.ts'

/** The entry point of `brokerbench topics …` and the other commands that connect to a cluster. */
const words = process.argv.slice(2)
const { processIo, runCommand } = await loadCode()
const io = processIo(import.meta.dirname)
const status = await runCommand(words, io)
// Wait until the output has been written.
await io.write('').catch(() => undefined)
process.exit(io.interruptedStatus() ?? status)

/** `browse` and `stats` load all decoders and an HTTP client, which takes half as long with V8's code cache. */
async function loadCode(): Promise<typeof Code> {
  if (words[0] !== 'browse' && words[0] !== 'stats') return await import('./commands-code.ts')
  const { runBundle } = await import('../base/process/compiled-code.ts')
  return runBundle(import.meta.dirname, 'scan-code.cjs') as typeof Code
}
