import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, it } from 'vitest'
import { runCli } from '../helpers/app/run-cli.ts'
import { createInMemoryRegistry } from '../helpers/fakes/in-memory-registry.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import { moveDataDirectory } from '../helpers/system/platform.ts'
import { scratchFolder } from '../helpers/system/scratch-folder.ts'

type Field = readonly [name: string, type: unknown, fallback?: unknown]
const record = (name: string, ...fields: readonly Field[]) =>
  JSON.stringify(
    {
      type: 'record',
      name,
      namespace: 'shop',
      fields: fields.map(([field, type, fallback]) => ({ name: field, type, default: fallback })),
    },
    null,
    1,
  )
const proto = (body: string, ...imports: readonly string[]) =>
  `syntax = "proto3";\npackage shop;\n${imports.map(it => `import "${it}";\n`).join('')}${body}\n`
const closedObject = (properties: object, more = {}) =>
  JSON.stringify({ type: 'object', additionalProperties: false, properties, ...more })

/** Our registry without brokers, and a folder for files. `failures` has the HTTP status of the requests that fail. */
async function setUp() {
  const { ask, records } = createInMemoryRegistry()
  const failures = new Map<RegExp, number>()
  const server = await mockRegistry([], (request, response) => {
    const route = `${request.method} ${request.url}`
    void text(request).then(async body => {
      const failure = [...failures].find(([pattern]) => pattern.test(route))?.[1]
      const result = failure === undefined ? await ask(route, JSON.parse(body || '{}') as object) : failure
      if (typeof result !== 'number') return response.end(JSON.stringify(result))
      return response
        .writeHead(Number(String(result).slice(0, 3)))
        .end(JSON.stringify({ error_code: result, message: 'rejected' }))
    })
    return true
  })
  const folder = scratchFolder()
  const { env, dataDirectory } = moveDataDirectory(folder)
  const write = (files: Readonly<Record<string, string>>) => {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), content)
    }
  }
  /** `@name` is a file in the folder. */
  const runWith = (line: string, ...paths: string[]) =>
    runCli([...line.split(' ').map(word => (word.startsWith('@') ? join(folder, word.slice(1)) : word)), ...paths], '', {
      environment: name => env[name],
    })
  const run = (line: string, ...paths: string[]) => runWith(`schemas ${line} --registry ${server.url}`, ...paths)
  const runJson = async (line: string, ...paths: string[]) => {
    const { status, stdout, stderr } = await run(`${line} --json`, ...paths)
    return { status, stderr, ...(JSON.parse(stdout || '{}') as object) }
  }
  return { ask, records, failures, server, dataDirectory, write, run, runJson, runWith }
}

describe.each([
  {
    format: 'Avro',
    main: 'order.avsc',
    reference: 'shop.Money',
    files: (idType: string, centsType: string, hasNote: boolean) => ({
      'order.avsc': record('Order', ['id', idType], ['total', 'Money'], ['currency', 'Currency']),
      'money.avsc': record(
        'Money',
        ['cents', centsType],
        ['currency', { type: 'enum', name: 'Currency', symbols: ['EUR'] }],
        ...(hasNote ? [['note', 'string', ''] as const] : []),
      ),
    }),
    types: ['string', 'long'],
    fields: ['id', 'cents'],
  },
  {
    format: 'Protobuf',
    main: 'shop/order.proto',
    reference: 'common/money.proto',
    files: (idType: string, centsType: string, hasNote: boolean) => ({
      'shop/order.proto': proto(
        `message Order { ${idType} id = 1; Money total = 2; google.protobuf.Timestamp at = 3; }`,
        'google/protobuf/timestamp.proto',
        'common/money.proto',
      ),
      'common/money.proto': proto(`message Money { ${centsType} cents = 1; ${hasNote ? 'string note = 2;' : ''} }`),
    }),
    types: ['string', 'int64'],
    fields: ['Order.id', 'Money.cents'],
  },
  {
    format: 'JSON Schema',
    main: 'shop/order.json',
    reference: 'common/money.json',
    files: (idType: string, centsType: string, hasNote: boolean) => ({
      'shop/order.json': closedObject({ id: { type: idType }, total: { $ref: '../common/money.json#' }, next: { $ref: '#' } }),
      'common/money.json': closedObject({ cents: { type: centsType }, ...(hasNote && { note: { type: 'string' } }) }),
    }),
    types: ['string', 'integer'],
    fields: ['id', 'cents'],
  },
])('a file of $format with a reference', ({ main, reference, files, types: [textType = '', numberType = ''], fields }) => {
  async function setUpRegistered() {
    const tools = await setUp()
    tools.write(files(textType, numberType, false))
    expect(await tools.runJson(`register orders-value @${main}`)).toMatchObject({
      status: 0,
      registered: [{ subject: reference }, { subject: 'orders-value', version: 1 }],
    })
    return tools
  }

  it('is checked without a change, and registered after its changed reference', async () => {
    const { write, runJson, records } = await setUpRegistered()
    write(files(textType, numberType, true))
    const recordCount = records.length
    expect(await runJson(`check orders-value @${main}`)).toMatchObject({
      status: 0,
      state: 'compatible',
      references: [{ subject: reference, version: null }],
    })
    expect(records).toHaveLength(recordCount)
    expect(await runJson(`register orders-value @${main}`)).toMatchObject({ status: 0, version: 2, references: [{ version: 2 }] })
    expect(await runJson(`register orders-value @${main}`)).toMatchObject({ status: 0, version: 2, registered: [] })
  })

  it('names the offending field in either file, and then registers neither', async () => {
    const { write, run, runJson, records } = await setUpRegistered()
    const recordCount = records.length
    for (const [changed, subject, field] of [
      [files(numberType, numberType, false), 'orders-value', fields[0]],
      [files(numberType, numberType, true), 'orders-value', fields[0]],
      [files(textType, textType, false), reference, fields[1]],
    ] as const) {
      write(changed)
      const problems = expect.arrayContaining([expect.objectContaining({ subject, field })]) as unknown
      expect(await runJson(`check orders-value @${main}`)).toMatchObject({ status: 1, state: 'incompatible', problems })
      expect(await run(`register orders-value @${main}`)).toMatchObject({
        status: 1,
        stdout: expect.stringContaining(`: ${field}: `),
      })
    }
    expect(records).toHaveLength(recordCount)
  })

  it('is the same version when it is saved from get, without the referenced file', async () => {
    const { run, runJson } = await setUpRegistered()
    const [saved, response] = [join(scratchFolder(), basename(main)), join(scratchFolder(), 'response.json')]
    writeFileSync(saved, (await run('get orders-value')).stdout)
    writeFileSync(response, (await run('get orders-value --json')).stdout)
    const references = [{ subject: reference, file: null }]
    for (const file of [saved, response])
      expect(await runJson('register orders-value', file)).toMatchObject({ status: 0, version: 1, registered: [], references })
    expect(await runJson('register copy', response)).toMatchObject({ status: 0, references })
  })
})

describe('references', () => {
  const order = record('Order', ['total', 'Money'])
  const money = record('Money', ['cents', 'long'])

  it('keep the names and subjects that the latest version has, and a changed file is found by its type', async () => {
    const { ask, write, runJson } = await setUp()
    await ask('POST /subjects/prices/versions', { schema: money })
    await ask('POST /subjects/orders-value/versions', {
      schema: order,
      references: [{ name: 'any', subject: 'prices', version: 1 }],
    })
    await ask('POST /subjects/prices/versions', { schema: record('Money', ['cents', 'double']) })
    write({ 'order.avsc': order })
    expect(await runJson('check orders-value @order.avsc')).toMatchObject({ status: 0, version: 1, references: [{ version: 1 }] })
    expect(await runJson('check orders-value @order.avsc --reference any=prices')).toMatchObject({ references: [{ version: 2 }] })
    write({ 'other-name.avsc': record('Money', ['cents', 'string']) })
    expect(await runJson('check orders-value @order.avsc')).toMatchObject({ status: 1, problems: [{ subject: 'prices' }, {}] })
  })

  it('need a file or a subject', async () => {
    const { ask, write, run, runJson } = await setUp()
    await ask('POST /subjects/prices/versions', { schema: money })
    write({ 'order.avsc': order })
    const stderr = expect.stringContaining('--reference shop.Money=SUBJECT') as unknown
    expect(await run('register orders-value @order.avsc')).toMatchObject({ status: 2, stderr })
    expect((await run('register orders-value @order.avsc --reference shop.Money=price')).stderr).toContain('no subject price')
    expect(await runJson('register orders-value @order.avsc --reference shop.Money=prices')).toMatchObject({
      status: 0,
      references: [{ name: 'shop.Money', subject: 'prices', version: 1, file: null }],
    })
    expect((await run('check orders-value @order.avsc --reference shop.Mony=prices')).stderr).toContain('no such reference')
  })

  it('stay in the context of their subject', async () => {
    const { write, run, runJson } = await setUp()
    write({ 'order.avsc': order, 'money.avsc': money })
    await run('register :.eu:orders @order.avsc')
    expect((await run('list')).stdout).toBe(':.eu:orders\n:.eu:shop.Money\n')
    expect(await runJson('get :.eu:orders')).toMatchObject({ references: [{ subject: 'shop.Money' }] })
  })

  it('are found by their $id', async () => {
    const { write, runJson } = await setUp()
    const $id = 'https://example.com/money'
    write({ 'order.json': closedObject({ total: { $ref: $id } }), 'money.json': closedObject({}, { $id }), 'other.json': '{' })
    expect(await runJson('register orders @order.json')).toMatchObject({ status: 0, references: [{ name: $id, version: 1 }] })
  })

  it.each([
    ['a broken file', { 'money.avsc': money.slice(0, -1) }, 2, 'money.avsc may define shop.Money, but is invalid'],
    ['two files', { 'a.avsc': money, 'b.avsc': money }, 2, 'both define shop.Money'],
    ['a cycle', { 'money.avsc': record('Money', ['order', 'Order']) }, 2, 'refer to each other'],
    [
      'a wrong default',
      { 'money.avsc': money, 'order.avsc': record('Order', ['total', 'Money', 5]) },
      1,
      'the default of shop.Order.total',
    ],
  ])('register nothing with %s', async (_, files, expectedStatus, message) => {
    const { write, run, records } = await setUp()
    write({ 'order.avsc': order, ...files })
    const { status, stdout, stderr } = await run('register orders-value @order.avsc')
    expect([status, stdout + stderr, records]).toEqual([expectedStatus, expect.stringContaining(message), []])
  })

  it('that were registered before a failure are named', async () => {
    const { write, run, failures } = await setUp()
    write({ 'order.avsc': order, 'money.avsc': money })
    failures.set(/^POST \/subjects\/orders-value\/versions/, 403)
    const stderr = expect.stringMatching(/cannot register[^]*money.avsc as version 1 of the new subject shop.Money/) as unknown
    expect(await run('register orders-value @order.avsc')).toMatchObject({ status: 2, stdout: '', stderr })
  })
})

describe('with a registered subject', () => {
  const first = record('Order', ['id', 'string'])
  async function setUpOrders() {
    const tools = await setUp()
    await tools.ask('POST /subjects/orders-value/versions', { schema: first })
    tools.write({ 'order.avsc': record('Order', ['id', 'string'], ['note', 'string', '']) })
    return tools
  }

  it('check tells a mistyped subject from an incompatible schema, and gives the line of a field', async () => {
    const { run, write } = await setUpOrders()
    expect(await run('check order-value @order.avsc')).toMatchObject({
      status: 3,
      stdout: expect.stringContaining('mean orders-value?'),
    })
    expect(await run('get order-value')).toMatchObject({ status: 3, stdout: '' })
    write({ 'order.avsc': record('Order', ['id', 'string'], ['note', 'string']), 'broken.avsc': '{' })
    expect(await run('check orders-value @order.avsc')).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('order.avsc:10: note: '),
    })
    expect((await run('check order-value @broken.avsc')).status).toBe(1)
  })

  it.each([
    [/compatibility/, 500],
    [/compatibility/, 404],
    [/^GET \/config\//, 403],
    [/./, 401],
  ])('check has no verdict if %s fails with %i', async (route, status) => {
    const { run, failures } = await setUpOrders()
    failures.set(route, status)
    expect(await run('check orders-value @order.avsc')).toMatchObject({ status: 2, stdout: '' })
  })

  it('an earlier version fails the check if it cannot read the latest, and registering it adds none', async () => {
    const { ask, run, runJson, write } = await setUpOrders()
    await ask('POST /subjects/orders-value/versions', { schema: record('Order') })
    write({ 'old.avsc': (await run('get orders-value --version 1')).stdout })
    expect(await runJson('check orders-value @old.avsc')).toMatchObject({ status: 1, version: 1, latestVersion: 2 })
    expect(await runJson('register orders-value @old.avsc')).toMatchObject({ status: 0, version: 1, registered: [] })
  })

  it('a saved connection needs no brokers, allows only check while read-only, and audits a registration', async () => {
    const { runWith, server, dataDirectory, records } = await setUpOrders()
    const profile = { bootstrap: ['127.0.0.1:1'], colour: null, security: null, registry: { url: server.url } }
    const profiles = [
      { ...profile, id: 'c1', name: 'prod', readOnly: true },
      { ...profile, id: 'c2', name: 'staging', readOnly: false },
    ]
    mkdirSync(dataDirectory, { recursive: true })
    writeFileSync(join(dataDirectory, 'settings.json'), JSON.stringify({ profiles }))
    const auditFile = join(dataDirectory, 'audit.jsonl')
    const recordCount = records.length
    expect(await runWith('schemas check orders-value @order.avsc -c prod')).toMatchObject({ status: 0, stderr: '' })
    for (const more of ['', ` --registry ${server.url}`]) {
      const stderr = expect.stringContaining('prod is a read-only connection') as unknown
      expect(await runWith(`schemas register orders-value @order.avsc -c prod${more}`)).toMatchObject({ status: 2, stderr })
    }
    expect([records.length, existsSync(auditFile)]).toEqual([recordCount, false])
    expect((await runWith('schemas register orders-value @order.avsc -c staging')).status).toBe(0)
    const entry = { connectionName: 'staging', target: '/subjects/orders-value/versions', outcome: 'done' }
    expect(JSON.parse(readFileSync(auditFile, 'utf8'))).toMatchObject(entry)
  })

  it('a client file supplies the registry and its login', async () => {
    const { runWith, write, server } = await setUpOrders()
    const login = 'basic.auth.credentials.source=USER_INFO\nbasic.auth.user.info=ci:secret'
    write({ 'client.properties': `schema.registry.url=${server.url}\n${login}\n` })
    expect(await runWith('schemas list --command-config @client.properties')).toEqual({
      status: 0,
      stdout: 'orders-value\n',
      stderr: '',
    })
    expect(server.requests.at(-1)?.headers.authorization).toBe(`Basic ${btoa('ci:secret')}`)
  })

  it('completes a subject, and leaves a file to the shell', async () => {
    const { runWith, server } = await setUpOrders()
    const complete = async (words: string) =>
      (await runWith(`completion candidates schemas --registry ${server.url} ${words}`)).stdout
    expect([await complete('ch'), await complete('check o'), await complete('check orders-value ')]).toEqual([
      'check\n',
      'orders-value\n',
      '',
    ])
    expect([await complete('get --version 1 --json o'), await complete('get --version ')]).toEqual(['orders-value\n', ''])
  })

  it('a deleted version is not the latest', async () => {
    const { ask, runJson } = await setUpOrders()
    await ask('POST /subjects/orders-value/versions', { schema: record('Order') })
    await ask('DELETE /subjects/orders-value/versions/2')
    expect(await runJson('get orders-value')).toMatchObject({ status: 0, version: 1 })
  })

  it('a rejected login says where the login belongs', async () => {
    const { run, failures } = await setUpOrders()
    failures.set(/./, 401)
    expect((await run('list')).stderr).toContain('read from --command-config FILE: set schema.registry.url and basic.auth')
  })

  it('-c finds a connection in the directory of --data, and so does its advice', async () => {
    const { runWith, server } = await setUpOrders()
    await runWith(`connections add prod -b 127.0.0.1:1 --registry ${server.url} --data @served`)
    expect(await runWith('schemas list -c prod --data @served')).toMatchObject({ status: 0, stdout: 'orders-value\n' })
    const { stderr } = await runWith('schemas register orders-value @order.avsc -c prod --data @served')
    expect(stderr).toMatch(/--allow-writes --data .*served/)
  })
})

it('registers a file with --normalize, so that a normalizing serializer finds it', async () => {
  const { ask, write, run } = await setUp()
  const schema = proto('message Order { int32 total = 2; string id = 1; }')
  write({ 'order.proto': schema })
  const register = async () => (await run('register orders-value @order.proto --normalize')).stdout
  expect(await register()).toContain('as version 1')
  expect(await ask('POST /subjects/orders-value?normalize=true', { schemaType: 'PROTOBUF', schema })).toMatchObject({
    version: 1,
  })
  expect(await register()).toContain('Nothing was registered')
})
