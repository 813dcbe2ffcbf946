import { defineConfig } from 'vitest/config'

/**
 * One project per kind of test, so that each can be run and counted alone: `npx vitest run --project unit`. Time limits are for what
 * hangs, and leave room for suites that run beside each other. Files of a kind share a process and its modules, so a test leaves nothing
 * behind: no global is changed, and helpers clean up with `onTestFinished`, never with a hook of their own.
 */
const project = (name: string, options: { folder?: string; exclude?: string[]; timeoutMs?: number; serial?: boolean } = {}) => ({
  test: {
    name,
    include: [`test/${options.folder ?? name}/**/*.test.{ts,tsx}`],
    setupFiles: ['test/setup/property-seed.ts'],
    exclude: options.exclude ?? [],
    testTimeout: options.timeoutMs ?? 30_000,
    hookTimeout: options.timeoutMs ?? 30_000,
    // By itself, Vitest would wait for a second only.
    expect: { poll: { timeout: 50_000, interval: 10 } },
    fileParallelism: !options.serial,
    pool: 'forks' as const,
    // Importing the product anew for each file would cost more than the tests themselves.
    isolate: false,
    // So that each source is compiled once, and not again by every run.
    experimental: { fsModuleCache: true },
  },
})

export default defineConfig({
  test: {
    projects: [
      project('unit', { timeoutMs: 60_000 }),
      project('protocol', { timeoutMs: 60_000 }),
      project('guards', { timeoutMs: 60_000 }),
      project('smoke', { timeoutMs: 60_000 }),
      project('compliance', { timeoutMs: 60_000 }),
      project('simulation', { exclude: ['test/simulation/planted/**'], timeoutMs: 300_000 }),
      project('corpus', { timeoutMs: 120_000 }),
      project('planted', { folder: 'simulation/planted', timeoutMs: 300_000 }),
      project('integration', { timeoutMs: 120_000, serial: true }),
      project('interop', {
        exclude: ['test/interop/{librdkafka,java,franz-go,tunnels,kerberos,matrix}/**'],
        timeoutMs: 300_000,
        serial: true,
      }),
      project('java', { folder: 'interop/java', timeoutMs: 300_000, serial: true }),
      project('librdkafka', { folder: 'interop/librdkafka', timeoutMs: 300_000, serial: true }),
      project('matrix', { folder: 'interop/matrix', timeoutMs: 600_000, serial: true }),
      project('franz-go', { folder: 'interop/franz-go', timeoutMs: 300_000, serial: true }),
      project('tunnels', { folder: 'interop/tunnels', timeoutMs: 120_000, serial: true }),
      project('kerberos', { folder: 'interop/kerberos', timeoutMs: 120_000, serial: true }),
      project('package', { timeoutMs: 300_000, serial: true }),
      project('python', { timeoutMs: 600_000, serial: true }),
      project('jvm', { timeoutMs: 900_000, serial: true }),
      project('tidy', { timeoutMs: 30_000 }),
    ],
  },
})
