import { describe, expect, it } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { signPost } from '../../../../src-main/connections/authentication/aws-msk.ts'
import type { AwsCredentials } from '../../../../src-main/connections/authentication/credentials.ts'
import { glueAddress, glueSchemas, testGlue } from '../../../../src-main/connections/registry/glue.ts'
import {
  glueError,
  glueFramed,
  type GlueReply,
  glueVersion,
  glueVersionId,
  startFakeGlue,
} from '../../../helpers/fakes/fake-glue.ts'

const keys = { accessKeyId: 'AKIDMADEUP', secretAccessKey: 'made-up-secret', sessionToken: 'made-up-token' }
const sasl: AwsCredentials = { ...keys, mechanism: 'AWS_MSK_IAM', credentials: 'keys', profile: null, region: null }
const settings = { region: 'eu-west-1', credentials: 'brokers', profile: null, endpoint: null } as const

const order = glueVersion('AVRO', '{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}')
const avro = Uint8Array.of(4, 0x41, 0x42)

async function withGlue(reply: () => GlueReply) {
  const { url, requests } = await startFakeGlue(reply)
  const address = glueAddress({ ...settings, endpoint: url }, { sasl })
  const decoding = newDecoding({ topic: 'orders', key: 'auto', value: 'auto', glue: glueSchemas(address, () => 0) })
  const read = async (value: Uint8Array) => {
    await decoding.prepare([{ key: null, value, headers: [] }])
    return { ...decoding.whole('value', value), row: decoding.preview('value', value).text }
  }
  return { address, requests, read }
}

describe('a request to AWS Glue', () => {
  // Addresses and signatures are those of botocore 1.45.8 for the same request, keys and time.
  it.each([
    ['eu-west-1', 'https://glue.eu-west-1.amazonaws.com', 'acb7f49d144888559506b7c126161292bb7c706aa2e5b5bcf767a3f9a40e5fa9'],
    [
      'cn-north-1',
      'https://glue.cn-north-1.amazonaws.com.cn',
      '170414a791aa9f9430c974660f98e902d9cb73850615301daaee0066a1706e30',
    ],
  ])('has the same URL and signature as with the AWS SDK in %s', async (region, url, signature) => {
    expect(glueAddress({ ...settings, region }, { sasl }).url).toBe(url)
    const headers = { 'content-type': 'application/x-amz-json-1.1', 'x-amz-target': 'AWSGlue.GetSchemaVersion' }
    const post = { service: 'glue', region, url, headers, body: `{"SchemaVersionId": "${glueVersionId}"}` }
    expect((await signPost(post, keys, new Date('2026-01-31T08:00:00Z')))['authorization']).toMatch(`Signature=${signature}`)
  })

  it('arrives as it was signed, and only once for a version', async () => {
    const { read, requests, address } = await withGlue(() => order)
    await Promise.all([read(glueFramed(0, avro)), read(glueFramed(5, avro))])
    await read(glueFramed(0, avro))
    const headers = { 'content-type': 'application/x-amz-json-1.1', 'x-amz-target': 'AWSGlue.GetSchemaVersion' }
    const body = `{"SchemaVersionId":"${glueVersionId}"}`
    const sentAt = String(requests[0]?.headers['x-amz-date']).replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:')
    const signed = await signPost({ ...address, service: 'glue', headers, body }, keys, new Date(sentAt))
    expect(requests).toMatchObject([{ line: 'POST /', body, headers: signed }])
  })
})

describe('a value with a schema in AWS Glue', () => {
  it.each([0, 5] as const)('is decoded as Avro (compression %i)', async compression => {
    const { read } = await withGlue(() => order)
    const shown = { decoder: 'avro', row: '{"id":"AB"}', text: '{\n  "id": "AB"\n}', reason: 'AWS Glue, shop/orders version 2' }
    expect(await read(glueFramed(compression, avro))).toMatchObject(shown)
  })

  it('is checked against its JSON schema', async () => {
    const { read } = await withGlue(() => glueVersion('JSON', '{"type":"object","properties":{"id":{"type":"string"}}}'))
    expect(await read(glueFramed(5, Buffer.from('{"id":7}')))).toMatchObject({
      row: '{"id":7}',
      misfit: expect.stringContaining('id'),
    })
    expect((await read(glueFramed(0, Buffer.from('{"id":"7"}')))).misfit).toBeUndefined()
  })

  it('identifies its Protobuf message by the index among the sorted names, including map entries', async () => {
    const schema = `syntax = "proto3"; package shop;
      message Order { int32 order = 1; message Line { int32 line = 1; } }
      message Basket { int32 basket = 1; map<string, int32> unit_prices = 2; message Total { int32 total = 1; } }`
    const { read } = await withGlue(() => glueVersion('PROTOBUF', schema))
    const at = (index: number) => read(glueFramed(0, Uint8Array.of(index, 0x08, 7)))
    for (const [index, field] of [
      [0, 'basket'],
      [1, 'total'],
      [3, 'order'],
      [4, 'line'],
    ] as const)
      expect((await at(index)).row).toContain(`"${field}":7`)
    expect((await at(5)).failure).toBe('the schema has no message with the index 5')
  })

  it.each([
    [glueError('EntityNotFoundException'), 'Glue does not have it: check the region and the account'],
    [glueError('com.amazonaws.glue#AccessDeniedException', 'User: ann'), 'lack the permission glue:GetSchemaVersion (User: ann)'],
    [glueError('UnrecognizedClientException'), 'AWS does not recognize the access key'],
    [glueError('InvalidSignatureException', 'x-amz-security-token:made-up-token'), 'check the secret key'],
    [{ status: 404, body: [] }, 'check the endpoint'],
    [glueVersion('AVRO', '{"type":"recrod"}'), 'the schema is invalid'],
  ])('says why it has no schema, and caches the failure: %j', async (reply, why) => {
    const { read, requests } = await withGlue(() => reply)
    await read(glueFramed(0, avro))
    const { reason, row } = await read(glueFramed(0, avro))
    expect(reason).toContain(why)
    expect(reason).not.toContain(keys.sessionToken)
    expect([row, requests.length]).toEqual(['04 41 42', 1])
  })

  it('is decoded after a throttled request, and says so if Glue keeps throttling', async () => {
    const replies = [glueError('ThrottlingException'), order]
    const reply = () => replies.shift() ?? glueError('ThrottlingException')
    expect((await (await withGlue(reply)).read(glueFramed(0, avro))).row).toBe('{"id":"AB"}')
    const { read, requests } = await withGlue(reply)
    expect((await read(glueFramed(0, avro))).reason).toContain('AWS Glue is throttling requests')
    expect(requests).toHaveLength(3)
  })
})

it.each([
  ['EntityNotFoundException', 'ok', /^the keys are valid$/],
  ['AccessDeniedException', 'ok', /may lack the permission/],
  ['ExpiredTokenException', 'failed', /has expired/],
])('the connection test reports %s from Glue as %s', async (type, state, detail) => {
  const { address } = await withGlue(() => glueError(type))
  expect(await testGlue(address, new AbortController().signal)).toMatchObject({ state, detail: expect.stringMatching(detail) })
})
