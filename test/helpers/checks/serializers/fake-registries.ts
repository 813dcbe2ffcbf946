// The registry of each row of the table, for both the row's library and the workbench.
import type { IncomingMessage, ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { glueError, glueVersionId, startFakeGlue } from '../../fakes/fake-glue.ts'
import { type MockSchema, mockRegistry } from '../../fakes/mock-registry.ts'
import type { Format, Registration, Row } from './table.ts'

export interface FakeRegistry {
  /** The URL for the library's settings. */
  readonly url: string
  /** What it was started with, or what the library has registered since. */
  registered(): Registration | undefined
}

/** Runs on loopback until the test ends. It holds one schema of the row. */
export function startFakeRegistry({ library, format, topic }: Row, registered?: Registration): Promise<FakeRegistry> {
  if (library === 'glue') return startGlue(format, topic, registered)
  if (library === 'apicurio-2') return startApicurio(format, 2, registered)
  return library === 'apicurio-3' ? startApicurio(format, 3, registered) : startConfluent(format, registered)
}

/** Undefined is a 404, and a string is sent as it is. */
function respond(response: ServerResponse, body: unknown): void {
  response.writeHead(body === undefined ? 404 : 200, { 'content-type': 'application/json' })
  response.end(typeof body === 'string' ? body : JSON.stringify(body ?? { error_code: 404, message: 'Not found' }))
}

const guid = '7c1d2e3f-4a5b-4c6d-8e7f-90a1b2c3d4e5'

async function startConfluent(schemaType: Format, registered?: Registration): Promise<FakeRegistry> {
  const register = (registration: Registration): MockSchema => {
    registered = registration
    const schema = { id: 21, guid, subject: registration.subject, version: 1, schemaType, schema: registration.schema }
    mock.schemas[0] = schema
    return schema
  }
  const mock = await mockRegistry([], (request, response) => {
    const subject = /^\/subjects\/([^/?]+)\/versions(\?|$)/.exec(request.url ?? '')?.[1]
    if (subject === undefined) return false
    if (request.method === 'GET') respond(response, subject === registered?.subject ? [1] : undefined)
    else
      void text(request).then(body => respond(response, register({ subject, schema: (JSON.parse(body) as MockSchema).schema })))
    return true
  })
  if (registered !== undefined) register(registered)
  return { url: mock.url, registered: () => registered }
}

async function startGlue(DataFormat: Format, topic: string, registered?: Registration): Promise<FakeRegistry> {
  const { url } = await startFakeGlue((version, { SchemaDefinition }) => {
    if (SchemaDefinition !== undefined) registered = { subject: topic, schema: SchemaDefinition }
    else if (version !== glueVersionId) return glueError('EntityNotFoundException')
    const body = {
      SchemaVersionId: glueVersionId,
      SchemaArn: `arn:aws:glue:eu-west-1:111122223333:schema/default-registry/${topic}`,
      SchemaDefinition: registered?.schema,
      DataFormat,
      VersionNumber: 1,
      Status: 'AVAILABLE',
    }
    return { status: 200, body }
  })
  return { url, registered: () => registered }
}

interface Artifact extends Registration {
  readonly globalId: number
  readonly contentId: number
}

/** Each id of the row's artifact is the other kind of id of an unrelated one, so that confusing the kinds shows the wrong fields. */
function createArtifacts(own: Registration): Artifact[] {
  return [
    { ...own, globalId: 7, contentId: 3 },
    { ...own, subject: 'stock-value', schema: own.schema.replaceAll('customer', 'article'), globalId: 3, contentId: 2 },
    { ...own, subject: 'fees-value', schema: own.schema.replaceAll('customer', 'payee'), globalId: 12, contentId: 7 },
    ...(own.references ?? []).map((reference, index) => ({ ...reference, globalId: 20 + index, contentId: 15 + index })),
  ]
}

const toConfluentSchema = ({ subject, schema, contentId, references = [] }: Artifact, schemaType: Format): MockSchema => ({
  id: contentId,
  subject,
  version: 1,
  schemaType,
  schema,
  references: references.map(reference => ({ name: reference.name, subject: reference.subject, version: 1 })),
})

/** Serves Apicurio's own API, and Confluent's beside it, whose ids are content ids. */
async function startApicurio(format: Format, major: 2 | 3, registered?: Registration): Promise<FakeRegistry> {
  let artifacts: Artifact[] = []
  const schemasBySubject = new Map<string, string>()
  const register = (registration: Registration): void => {
    registered = registration
    artifacts = createArtifacts(registration)
    schemasBySubject.set(registration.subject, registration.schema)
    mock.schemas.splice(0, mock.schemas.length, ...artifacts.map(artifact => toConfluentSchema(artifact, format)))
  }
  const serveOwnApi = async (request: IncomingMessage): Promise<unknown> => {
    const url = new URL(request.url ?? '', 'http://registry')
    if (request.method === 'GET') return findInApicurio(url, artifacts, format)
    register(parseRegistration(request, await text(request), schemasBySubject))
    const version = describeVersion(artifacts[0] as Artifact, format)
    return major === 2 ? version : { artifact: version, version }
  }
  const mock = await mockRegistry([], (request, response) => {
    request.url = request.url?.replace(/^\/apis\/ccompat\/v\d+/, '')
    if (request.url?.startsWith('/apis/registry/') !== true) return false
    void serveOwnApi(request).then(body => respond(response, body))
    return true
  })
  if (registered !== undefined) register(registered)
  return { url: `${mock.url}/apis/registry/v${major}`, registered: () => registered }
}

interface NewArtifact {
  readonly artifactId: string
  readonly firstVersion: {
    readonly content: { readonly content: string; readonly references?: readonly { name: string; artifactId: string }[] }
  }
}

/** Version 2 names the artifact in a header, and version 3 in the body. */
function parseRegistration({ headers }: IncomingMessage, body: string, earlier: ReadonlyMap<string, string>): Registration {
  const subject = headers['x-registry-artifactid']
  if (typeof subject === 'string') {
    const isWrapped = headers['content-type']?.includes('extended') === true
    return { subject, schema: isWrapped ? (JSON.parse(body) as { content: string }).content : body }
  }
  const { artifactId, firstVersion } = JSON.parse(body) as NewArtifact
  const references = (firstVersion.content.references ?? []).map(reference => ({
    name: reference.name,
    subject: reference.artifactId,
    schema: earlier.get(reference.artifactId) ?? '',
  }))
  return { subject: artifactId, schema: firstVersion.content.content, ...(references.length === 0 ? {} : { references }) }
}

/** Has the field names of both versions of the API. */
function describeVersion({ subject, globalId, contentId }: Artifact, type: Format) {
  return { id: subject, artifactId: subject, version: '1', globalId, contentId, type, artifactType: type, state: 'ENABLED' }
}

const listReferences = ({ references = [] }: Artifact) =>
  references.map(({ name, subject }) => ({ name, artifactId: subject, version: '1' }))

function findInApicurio({ pathname, searchParams }: URL, artifacts: readonly Artifact[], format: Format): unknown {
  const path = decodeURIComponent(pathname).replace(/^\/apis\/registry\/v\d/, '')
  const [, kind, id, references] = /^\/ids\/(globalId|contentId)s\/(\d+)\/?(references)?$/.exec(path) ?? []
  if (kind === 'globalId' || kind === 'contentId') {
    const artifact = artifacts.find(candidate => candidate[kind] === Number(id))
    return artifact === undefined || references === undefined ? artifact?.schema : listReferences(artifact)
  }
  if (path === '/search/artifacts' || path === '/search/versions') {
    const found = artifacts.map(artifact => describeVersion(artifact, format))
    const filters = (['globalId', 'contentId', 'artifactId'] as const).filter(name => searchParams.has(name))
    const matching = found.filter(version => filters.every(name => String(version[name]) === searchParams.get(name)))
    return { count: matching.length, [path.slice('/search/'.length)]: matching }
  }
  const [, subject, rest = ''] = /^\/groups\/default\/artifacts\/([^/]+)(.*)$/.exec(path) ?? []
  const artifact = artifacts.find(candidate => candidate.subject === subject)
  if (artifact === undefined) return undefined
  if (rest === '/versions') return { count: 1, versions: [describeVersion(artifact, format)] }
  if (rest.endsWith('/references')) return listReferences(artifact)
  const isMetadata = pathname.startsWith('/apis/registry/v2') ? rest.endsWith('/meta') : !rest.endsWith('/content')
  return isMetadata ? describeVersion(artifact, format) : artifact.schema
}
