import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import react from '@vitejs/plugin-react'
import { defineConfig } from 'electron-vite'
import { build, type Plugin, type Rolldown } from 'vite'
import { buildManual } from './packaging/manual/build-manual.mjs'
import packageJson from './package.json' with { type: 'json' }

/**
 * Monaco's JSON language loads every feature of the editor with it. Those come too late for services that are there already, so that each
 * later editor fails to make them.
 */
const onlyChosenFeatures = {
  name: 'only-chosen-features',
  transform: (code: string, id: string) =>
    id.endsWith('monaco-editor/esm/vs/internal/common/workers.js') ? code.replace(/^import '[^']+';$/gm, '') : undefined,
}

/** Text in which V8 needs one byte for each character, also in the memory of each thread that loads it. */
const onlyAscii: Plugin = {
  name: 'only-ascii',
  generateBundle(_, bundle) {
    // After a backslash that is not itself escaped, an escape would mean something else.
    for (const file of Object.values(bundle))
      if (file.type === 'chunk' && !/\\[\u0080-\uffff]/.test(file.code.replaceAll('\\\\', '')))
        file.code = file.code.replace(/[\u0080-\uffff]/g, escaped)
  },
}
const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/** ssh2 tries to load two native parts, and does without them if that fails. They would have to be compiled on the user's computer. */
const sshWithoutNativeParts = {
  name: 'ssh-without-native-parts',
  transform: (code: string, id: string) =>
    id.includes('node_modules/ssh2/')
      ? code.replace(/require\('(cpu-features|[^']+\.node)'\)/g, "(() => { throw new Error('not bundled') })()")
      : undefined,
}

/** electron-vite declares `require` in each ES chunk that mentions it, and so does koffi's loader. */
const koffiWithoutRequire = {
  name: 'koffi-without-require',
  transform: (code: string, id: string) =>
    id.endsWith('node_modules/koffi/src/koffi/src/static.js') ? code.replace(/\brequire\b/g, 'requireBinary') : undefined,
}

/** The other commands never run from the bundle of `browse` and `stats`, so it leaves their code out. */
const onlyScanCommands: Plugin = {
  name: 'only-scan-commands',
  resolveDynamicImport: (source, importer) =>
    importer?.endsWith('cli/commands.ts') === true && !/records\/(browse|stats)\.ts$/.test(source) ? false : null,
}

/** The manual is part of the built UI, so that the desktop app and the web server both serve it. */
const manual: Plugin = { name: 'manual', writeBundle: () => buildManual(process.cwd()) }

/** Clients tell brokers their version. */
const define = { brokerbenchVersion: JSON.stringify(packageJson.version) }

/**
 * Builds the code of a broker's thread, a worker process, a scan, a test cluster and the desktop app, without sharing chunks:
 * finding fifty files took a third of their start. CommonJS, because Node 20 can save what V8 compiled only of such files, and because a
 * thread starts sooner without the loader of ES modules.
 */
const cachedBundles = {
  name: 'cached-bundles',
  async closeBundle() {
    await buildBundle('src-main/local-cluster/brokers/broker-worker.ts', 'broker', { start: /broker-worker\.ts$/ })
    await buildBundle('src-main/api/workers/serve-worker.ts', 'worker', { start: /serve-worker\.ts$/ })
    await buildBundle(
      'src-main/programs/commands-code.ts',
      'scan',
      { start: /(commands-code|own.records.(browse|stats))\.ts$/ },
      { plugins: [onlyScanCommands], external: ['electron'] },
    )
    await buildBundle('src-main/programs/test-cluster-code.ts', 'test-cluster', {
      start: /(test-cluster-code|api.web.web-server)\.ts$/,
      calls: /(calls.dispatcher|audit-handler|reset-cluster|produce-records|wait-for-\w+)\.ts$/,
    })
    await buildBundle('src-main/desktop/desktop-app.ts', 'desktop', {
      start: /desktop-app\.ts$/,
      app: /(open-desktop|run-window|local-registry|calls.dispatcher|contract.contract|api.workbench|(app|local)-handlers)\.ts$/,
      overview: /handlers.(cluster|group|finding|monitoring|learning)-handlers\.ts$/,
    })
    await buildCommonJs('src-main/local-cluster/brokers/broker-worker-start.ts', 'broker-worker.cjs')
    await buildCommonJs('src-main/programs/cluster-thread.ts', 'cluster-thread.cjs')
  },
}

/**
 * Builds `NAME-code.cjs`. Each of `groups` is one file, with the matching modules and those of their imports that no earlier group has. The
 * rest, which is imported only on demand, stays in small chunks.
 */
function buildBundle(
  source: string,
  name: string,
  groups: Readonly<Record<string, RegExp>>,
  options?: BundleOptions,
): Promise<void> {
  const ranked = Object.entries(groups).map(([group, test], index, all) => ({ name: group, test, priority: all.length - index }))
  const chunks = { chunkFileNames: `${name}/[name]-[hash].cjs`, codeSplitting: { groups: ranked } }
  return buildCommonJs(source, `${name}-code.cjs`, chunks, options)
}

interface BundleOptions {
  readonly plugins?: readonly Plugin[]
  /** The packages that stay outside. The others are bundled, unless they are native. */
  readonly external?: string[]
}

async function buildCommonJs(
  source: string,
  name: string,
  chunks: Rolldown.OutputOptions = { codeSplitting: false },
  { plugins = [], external = ['undici', 'electron'] }: BundleOptions = {},
): Promise<void> {
  await build({
    configFile: false,
    logLevel: 'warn',
    define,
    plugins: [sshWithoutNativeParts, onlyAscii, ...plugins],
    ssr: { noExternal: true, external },
    build: {
      ssr: source,
      outDir: 'out/main',
      emptyOutDir: false,
      target: 'node20',
      minify: false,
      license: { fileName: 'more-licenses.md' },
      rollupOptions: {
        // A module that is imported on demand for the sake of one bundle may be part of another's first file.
        checks: { ...checks, ineffectiveDynamicImport: false },
        output: {
          format: 'cjs',
          entryFileNames: name,
          ...chunks,
          dynamicImportInCjs: false,
          // V8 folds constants and tables into optimized code only if they stay `const`.
          topLevelVar: false,
          comments: { jsdoc: false },
        },
      },
    },
  })
  addLicenses('out/main/more-licenses.md', `out/main/${licenses.fileName}`)
}

/** Moves the licences from one file to the other, unless they are there already. */
function addLicenses(from: string, to: string): void {
  const sectionsOf = (path: string) =>
    readFileSync(path, 'utf8')
      .split(/^(?=## \S+ - \d)/m)
      .map(section => section.trim())
  writeFileSync(to, `${[...new Set([...sectionsOf(to), ...sectionsOf(from).slice(1)])].join('\n\n')}\n`)
  rmSync(from)
}

/** `npm start` prints what the build prints, and nobody who starts the app wants to know which plugin was slow. */
const checks = { bundlerTimings: false }

/** The licences of the packages that the bundles contain, as these ask for. */
const licenses = { fileName: 'licenses.md' }

/**
 * Three builds in one: the main process with its other entries (headless serve, one broker as a process, the broker worker), the
 * preload, the window. Runtime dependencies of the main process stay outside the bundle: several are native.
 */
export default defineConfig({
  main: {
    define,
    plugins: [sshWithoutNativeParts, koffiWithoutRequire, cachedBundles],
    build: {
      outDir: 'out/main',
      target: 'node20',
      license: licenses,
      rollupOptions: {
        checks,
        input: {
          index: 'src-main/programs/index.ts',
          serve: 'src-main/programs/serve.ts',
          scenario: 'src-main/programs/scenario.ts',
          broker: 'src-main/programs/broker.ts',
          'broker-with-api': 'src-main/programs/broker-with-api.ts',
          export: 'src-main/programs/export.ts',
          format: 'src-main/programs/format.ts',
          open: 'src-main/programs/open.ts',
          proxy: 'src-main/programs/proxy.ts',
          'proxy-thread': 'src-main/chaos/proxy/proxy-thread.ts',
          help: 'src-main/programs/help.ts',
          'kafka-commands': 'src-main/programs/kafka-commands.ts',
          worker: 'src-main/api/workers/worker.ts',
          library: 'src-main/library/test-cluster/index.ts',
          client: 'src-main/library/client/index.ts',
        },
        output: {
          format: 'es',
          entryFileNames: '[name].js',
          chunkFileNames: 'chunks/[name]-[hash].js',
          codeSplitting: {
            groups: [
              // The desktop app needs the names and error types of the commands, but not their client.
              { name: 'command-list', test: /(cli.commands|contract.failure)\.ts$/, priority: 1 },
              // What every one of Kafka's commands loads is one file: a third of their start went into finding thirty small ones.
              { name: 'command-client', test: /(cli.connection.connect|commands-code)\.ts$/ },
            ],
          },
        },
      },
    },
  },
  preload: {
    define,
    build: {
      outDir: 'out/preload',
      rollupOptions: {
        checks,
        // The library and the client once more, for programs that still `require` them: this is the build that writes CommonJS.
        input: {
          preload: 'src-main/desktop/preload.ts',
          library: 'src-main/library/test-cluster/index.ts',
          client: 'src-main/library/client/index.ts',
        },
        // Jest refuses `import()` in a CommonJS file.
        output: { format: 'cjs', entryFileNames: '[name].cjs', dynamicImportInCjs: false },
      },
    },
  },
  renderer: {
    root: 'src-renderer',
    plugins: [react(), onlyChosenFeatures, onlyAscii, manual],
    // Relative, because the desktop program serves it from its own scheme and the web server from a path.
    base: './',
    build: {
      outDir: 'out/renderer',
      license: licenses,
      // Nothing inlined as data: URLs: the content policy is `self` only.
      assetsInlineLimit: 0,
      target: 'chrome130',
      minify: true,
      // Colours stay as they are written: Monaco gets them from the tokens and takes no `#fff`.
      cssMinify: false,
      // Monaco, loaded when the first text is shown.
      chunkSizeWarningLimit: 4_000,
      rollupOptions: { checks, input: 'src-renderer/index.html' },
    },
    worker: { format: 'es' },
  },
})
