import { describe, expect, it } from 'vitest'
import { decompileProto } from '../../../../src-main/formats/decoders/protobuf/proto-descriptor.ts'
import { readProtobuf, parseRegisteredMessages } from '../../../../src-main/formats/decoders/protobuf/protobuf-typed.ts'

/**
 * Written by protoc 7.37 for a package `shop`: an enum, maps before and in a nested message, a oneof, an optional double and a
 * timestamp. Google's Python library wrote the messages.
 */
const descriptor = [
  'CgtvcmRlci5wcm90bxIEc2hvcBofZ29vZ2xlL3Byb3RvYnVmL3RpbWVzdGFtcC5wcm90byKjAwoFT3JkZXISJQoFc3RvY2sYBSADKAsyFi5zaG9wLk9yZGVyLlN0b2Nr',
  'RW50cnkSCgoCaWQYASABKAkSHwoFbGluZXMYAiADKAsyEC5zaG9wLk9yZGVyLkxpbmUSJgoCYXQYAyABKAsyGi5nb29nbGUucHJvdG9idWYuVGltZXN0YW1wEhwKBnN0',
  'YXR1cxgEIAEoDjIMLnNob3AuU3RhdHVzEg4KBGNhcmQYBiABKAlIABIOCgRjYXNoGAcgASgMSAASEgoFdG90YWwYCCABKAFIAYgBARosCgpTdG9ja0VudHJ5EgsKA2tl',
  'eRgBIAEoCRINCgV2YWx1ZRgCIAEoBToCOAEajAEKBExpbmUSCwoDc2t1GAEgASgJEg4KBmNvdW50cxgCIAMoERIoCgRtb3JlGAMgAygLMhouc2hvcC5PcmRlci5MaW5l',
  'Lk1vcmVFbnRyeRo9CglNb3JlRW50cnkSCwoDa2V5GAEgASgDEh8KBXZhbHVlGAIgASgLMhAuc2hvcC5PcmRlci5MaW5lOgI4AUIFCgNwYXlCCAoGX3RvdGFsIicKBU90',
  'aGVyEh4KBGxpbmUYASABKAsyEC5zaG9wLk9yZGVyLkxpbmUqGwoGU3RhdHVzEgcKA05FVxAAEggKBFBBSUQQAWIGcHJvdG8z',
].join('')
const order = '0a03412d3112100a014b120202031a07080712030a01781a02081220012a060a024b42100532047669736141000000000000f83f'

describe('a compiled Protobuf schema', () => {
  const messages = parseRegisteredMessages(decompileProto(descriptor), [])

  it('reads values like the .proto file from which it was compiled', () => {
    expect(JSON.parse(readProtobuf(messages.findByIndexes([0]), Buffer.from(order, 'hex')))).toMatchObject({
      id: 'A-1',
      status: 'PAID',
      card: 'visa',
      total: 1.5,
      stock: { KB: 5 },
      at: '1970-01-01T00:00:18Z',
      lines: [{ sku: 'K', counts: [1, -2], more: { 7: { sku: 'x' } } }],
    })
  })

  it('counts messages as the compiler does, with one for every map', () => {
    expect(messages.findByIndexes([1]).fullName).toBe('shop.Other')
    expect(messages.findByIndexes([0, 1]).fullName).toBe('shop.Order.Line')
  })

  it('is distinguished from the text of a .proto file, and from other text', () => {
    for (const text of ['syntax = "proto3";', 'message A {}', 'AAAAAAAAAAAA', '{"type":"string"}'])
      expect(decompileProto(text)).toBe(text)
  })
})
