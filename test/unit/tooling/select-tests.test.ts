import { expect, it } from 'vitest'
import { ImportGraph } from '../../setup/import-graph.mjs'
import { describeOmittedTests, needsBuild, selectTests } from '../../setup/select-tests.mjs'

const unit = 'test/unit/a.test.ts'
const reader = 'test/unit/b.test.ts'
const guard = 'test/guards/c.test.ts'
const tidy = 'test/tidy/d.test.ts'
const form = 'test/components/e.test.tsx'
const tests = [unit, reader, guard, tidy, form]
const sources: Record<string, string> = {
  [unit]: "import {\n  a,\n  type A,\n} from '../../src-main/a.ts'\nimport type { B } from '../../src-main/types.ts'",
  [reader]: "read('../fixtures/avro', name)",
  [guard]: "import { start } from '../helpers/app.ts'\nimport '../../src-main/guard.ts'",
  [form]: "import '../../src-renderer/form.tsx'",
  'src-renderer/form.tsx': "import './button.tsx'",
  'vitest.config.ts': "import './test/setup/folders.mjs'",
  'test/helpers/app.ts': "export * from '../../src-main/cycle.ts'",
  'src-main/a.ts': "export { b } from './cycle.ts'\nconst load = () => import('./lazy.ts')\ntype C = typeof import('./types.ts')",
  'src-main/cycle.ts': "import { c } from './other.ts'",
  'src-main/other.ts': "import { d } from './cycle.ts'",
}

it.each([
  [unit, { selected: [unit] }],
  [guard, { selected: [guard] }],
  ['src-renderer/form.tsx', { selected: [form] }],
  ['src-renderer/button.tsx', { selected: [form] }],
  ['test/setup/folders.mjs', { selected: tests }],
  ['src-main/a.ts', { selected: [unit], distant: [guard] }],
  ['src-main/lazy.ts', { selected: [unit], distant: [guard] }],
  ['src-main/other.ts', { selected: [unit], deferred: [guard] }],
  ['src-main/guard.ts', { selected: [guard] }],
  ['test/helpers/app.ts', { selected: [guard] }],
  ['src-main/types.ts', { distant: [guard], untested: ['src-main/types.ts'] }],
  ['test/fixtures/avro/order.avsc', { selected: [reader] }],
  ['docs/guides/search.md', { selected: [tidy] }],
  ['package-lock.json', { selected: tests }],
  ['src-main/tsconfig.json', { selected: tests }],
])('a change to %s selects %j', (path, expected) => {
  const graph = new ImportGraph([...tests, 'vitest.config.ts'], file => sources[file] ?? '')
  expect(selectTests([path], tests, graph)).toEqual({ selected: [], deferred: [], distant: [], untested: [], ...expected })
})

const caller = 'test/integration/simulated/caller.test.ts'
const importer = 'test/integration/simulated/importer.test.ts'
const declarer = 'test/integration/simulated/declarer.test.ts'
const http = 'test/integration/http.test.ts'
const spec = 'test/e2e/browser/quotas.spec.ts'
const slowTests = [caller, importer, declarer, http, spec]
const slowSources: Record<string, string> = {
  [caller]: "import './harness.ts'\nimport './steps.ts'",
  [importer]: "import './harness.ts'\nimport '../../../src-main/admin/plan.ts'",
  [declarer]: "// Covers: src-main/other.ts broker-core/broker/quotas/\nimport './harness.ts'",
  [http]: "post('/api/things.plan')",
  'test/integration/simulated/steps.ts': "call('things.plan')",
  'test/integration/simulated/harness.ts':
    "import '../../../src-main/api/api.ts'\nimport '../../../broker-core/broker/quotas/rate.ts'",
  'src-main/api/api.ts': "import('./handlers/things.ts')\nimport('./handlers/others.ts')",
  'src-main/api/handlers/things.ts': "import '../planners/things.ts'\nimport './others.ts'\n  async 'things.plan'() {}",
  'src-main/api/handlers/others.ts': "import '../../admin/list.ts'\n  'others.list': list",
  'src-main/api/planners/things.ts': "import '../../admin/plan.ts'",
  'src-main/admin/plan.ts': "import './effects/loss.ts'\nimport '../shared/text.ts'",
}

it.each<[string, string[], string[], string[]]>([
  ['src-main/admin/effects/loss.ts', [caller, importer], [http], [declarer, spec]],
  ['src-main/api/handlers/things.ts', [caller], [http], [importer, declarer, spec]],
  ['broker-core/broker/quotas/rate.ts', [declarer], [spec], [caller, importer, http]],
  ['src-main/admin/list.ts', [], [], slowTests],
  ['src-main/shared/text.ts', [], [], slowTests],
  ['src-renderer/page.tsx', [], [], [spec]],
  ['test/integration/simulated/steps.ts', [caller], [], []],
  [http, [], [http], []],
  ['package-lock.json', [], [], slowTests],
  ['LICENSE', [], [], []],
])('beyond the quick tier, a change to %s selects %j and defers %j', (path, selected, deferred, distant) => {
  const graph = new ImportGraph(slowTests, file => slowSources[file] ?? '')
  expect(selectTests([path], slowTests, graph)).toMatchObject({ selected, deferred, distant })
})

it('relates the code of a broker to the tests that share a word with it, and to the suites whose input it is', () => {
  const [named, other, client] = [
    'test/integration/simulated/reassignment-changes.test.ts',
    'test/integration/simulated/topic-changes.test.ts',
    'test/interop/franz-go/queues.test.ts',
  ]
  const changed = ['broker-core/broker/controller/reassign.ts', 'broker-core/broker/share/locks.ts']
  const files: Record<string, string> = {
    [named]: "import '../../../broker-core/broker/cluster/start.ts'",
    [other]: "import '../../../broker-core/broker/cluster/start.ts'",
    'broker-core/broker/cluster/start.ts': "import '../controller/reassign.ts'\nimport '../share/locks.ts'",
  }
  const graph = new ImportGraph([named, other, client], file => files[file] ?? '')
  expect(selectTests(changed, [named, other, client], graph)).toMatchObject({
    selected: [named],
    deferred: [client],
    distant: [other],
  })
})

const toSpec = (name: string) => `test/e2e/browser/${name}.spec.ts`

it.each<[string, string[], string[]]>([
  ['features/topics/list.tsx', [form], [toSpec('topics')]],
  ['features/topics/menu.tsx', [toSpec('topics')], []],
  ['features/requests/page.tsx', [toSpec('wire')], []],
  ['charts/flow.tsx', [toSpec('wire')], []],
  ['features/requests/tab.tsx', [form, toSpec('wire')], []],
  ['app/shell.tsx', [toSpec('frame')], []],
])('in the UI, a change to %s selects %j and defers %j', (path, selected, deferred) => {
  const uiTests = [form, toSpec('topics'), toSpec('wire'), toSpec('frame')]
  const files: Record<string, string> = {
    [form]: "import '../../src-renderer/features/topics/list.tsx'\nimport '../../src-renderer/app/tabs.tsx'",
    [toSpec('wire')]: '// Covers: src-renderer/features/requests/',
    [toSpec('frame')]: '// Covers: src-renderer/app/',
    'src-renderer/app/tabs.tsx': "import '../features/requests/tab.tsx'",
    'src-renderer/app/shell.tsx': "import '../features/topics/menu.tsx'\nimport '../features/requests/page.tsx'",
    'src-renderer/features/requests/page.tsx': "import '../../charts/flow.tsx'",
  }
  const graph = new ImportGraph([...uiTests, 'src-renderer/app/shell.tsx'], file => files[file] ?? '')
  expect(selectTests([`src-renderer/${path}`], uiTests, graph)).toMatchObject({ selected, deferred })
})

const [lagTest, browseTest, upTest] = ['test/integration/lag.test.ts', 'test/guards/browse.test.ts', 'test/interop/up.test.ts']
const javaTest = 'test/interop/java/lag.test.ts'
const cliTests = [lagTest, browseTest, upTest, javaTest, 'test/integration/other.test.ts']
const cliSources: Record<string, string> = {
  [lagTest]: "import '../helpers/cli.ts'\nrunCli(['lag', '--json'])",
  [browseTest]: "import '../helpers/tour.ts'",
  [upTest]: "spawn('up.js')",
  [javaTest]: "spawn('kafka-commands.js', 'lag')",
  'test/integration/other.test.ts': "import '../helpers/serve.ts'\nshowColumn('lag')",
  'test/helpers/cli.ts': "import '../../src-main/cli/run-command.ts'",
  'test/helpers/tour.ts': "import './cli.ts'\nrun('browse orders')",
  'test/helpers/serve.ts': "spawn('serve.js')",
  'src-main/cli/run-command.ts': "import './commands.ts'\nimport './options.ts'",
  'src-main/cli/commands.ts': ['lag', 'browse']
    .map(name => `  ${name}: async () => (await import('./${name}.ts')).run`)
    .join('\n'),
  'src-main/cli/lag.ts': "import './lag-table.ts'",
  'src-main/entry-points/up.ts': "import '../cli/project.ts'",
}

it.each<[string, string[], string[]]>([
  ['cli/lag-table.ts', [lagTest], [browseTest, javaTest]],
  ['cli/browse.ts', [browseTest], []],
  ['cli/project.ts', [upTest], []],
  ['cli/options.ts', [browseTest], [lagTest, javaTest]],
  ['entry-points/serve.ts', [], []],
])('in the CLI, a change to %s selects %j and defers %j', (path, selected, deferred) => {
  const graph = new ImportGraph([...cliTests, 'src-main/entry-points/up.ts'], file => cliSources[file] ?? '')
  expect(selectTests([`src-main/${path}`], cliTests, graph)).toMatchObject({ selected, deferred })
})

it('lists a test once if several changes relate to it', () => {
  const graph = new ImportGraph(slowTests, file => slowSources[file] ?? '')
  const selection = selectTests(['src-main/api/handlers/things.ts', 'src-main/admin/list.ts'], slowTests, graph)
  expect(selection).toMatchObject({ selected: [caller], deferred: [http], distant: [importer, declarer, spec] })
})

it('builds the app only for tests that can start it', () => {
  expect([unit, caller, guard].filter(needsBuild)).toEqual([guard])
})

it('names all omitted tests of a feature, and counts the others', () => {
  const toPaths = (names: string) => names.split(' ').map(name => `test/integration/${name}.test.ts`)
  expect(describeOmittedTests({ deferred: [], distant: [] })).toEqual([])
  expect(describeOmittedTests({ deferred: toPaths('a b c d e'), distant: [...toPaths('f g h i j'), spec] }).slice(1)).toEqual([
    '  integration: a, b, c, d, e',
    '  Others that load the change or may start the app: integration 5, browser 1',
  ])
})
