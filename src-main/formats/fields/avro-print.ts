import { avroReader } from '../decoders/avro/avro.ts'
import { AvroCursor } from '../decoders/avro/avro-cursor.ts'
import type { AvroArray, AvroRecord, AvroType, AvroUnion } from '../decoders/avro/avro-type.ts'
import { createBranchNaming } from '../decoders/avro/avro-union.ts'
import { closeBrace, closeBracket, comma, openBrace, openBracket } from '../json/json-bytes.ts'
import type { JsonOutput } from './json-output.ts'

type Print = (output: JsonOutput, cursor: AvroCursor) => void

/**
 * Prints the most common types itself, and leaves the others to the plain decoder. The printer returns false if bytes are left over, and
 * throws for a damaged value.
 */
export function compileAvroPrinter(type: AvroType): (output: JsonOutput, bytes: Uint8Array, from: number) => boolean {
  const print = compile(type)
  return (output, bytes, from) => {
    const cursor = new AvroCursor(bytes.subarray(from))
    print(output, cursor)
    return cursor.at === cursor.bytes.length
  }
}

const recordPrinters = new WeakMap<AvroRecord, Print>()

function compile(type: AvroType): Print {
  if (type.kind === 'record') return recordPrinters.get(type) ?? compileRecord(type)
  if (type.kind === 'array') return compileArray(type)
  if (type.kind === 'union' && hasNoNamedBranch(type)) {
    const prints = type.branches.map(compile)
    return (output, cursor) => (prints[cursor.index(prints.length, 'branch')] as Print)(output, cursor)
  }
  if (type.kind === 'enum') {
    const texts = type.symbols.map(symbol => Buffer.from(JSON.stringify(symbol)))
    return (output, cursor) => output.addBytes(texts[cursor.index(texts.length, 'symbol')] as Buffer)
  }
  if (type.kind === 'null') return printNull
  if (type.kind === 'string') return printString
  if (type.kind === 'double') return printDouble
  if ((type.kind === 'int' || type.kind === 'long') && type.logical === undefined) return printInteger
  return (output, cursor) => output.addJson(avroReader(type)(cursor))
}

const nullJson = Buffer.from('null')

const printNull: Print = output => output.addBytes(nullJson)
const printString: Print = (output, cursor) => output.addString(cursor.bytes, cursor.sized(), cursor.at)
const printDouble: Print = (output, cursor) => output.addNumber(cursor.bytes.readDoubleLE(cursor.skip(8)))

const printInteger: Print = (output, cursor) => {
  const value = cursor.long()
  if (typeof value === 'number') output.addNumber(value)
  else output.addJson(String(value))
}

function hasNoNamedBranch(type: AvroUnion): boolean {
  const { predict } = createBranchNaming(type)
  return type.branches.every((_, index) => predict(index) === 'never')
}

function compileRecord(type: AvroRecord): Print {
  const names = type.fields.map(({ name }, index) => Buffer.from(`${index === 0 ? '' : ','}${JSON.stringify(name)}:`))
  let prints: Print[] | undefined
  const print: Print = (output, cursor) => {
    // Compiled on first use, because a record may be recursive.
    prints ??= type.fields.map(field => compile(field.type))
    cursor.enter()
    output.addByte(openBrace)
    for (let index = 0; index < prints.length; index += 1) {
      const printField = prints[index] as Print
      output.addBytes(names[index] as Buffer)
      printField(output, cursor)
    }
    output.addByte(closeBrace)
    cursor.leave()
  }
  recordPrinters.set(type, print)
  return print
}

function compileArray({ items }: AvroArray): Print {
  const print = compile(items)
  return (output, cursor) => {
    cursor.enter()
    output.addByte(openBracket)
    const start = output.length
    for (let count = cursor.block(); count > 0; count = cursor.block())
      for (; count > 0; count -= 1) {
        if (output.length > start) output.addByte(comma)
        print(output, cursor)
      }
    output.addByte(closeBracket)
    cursor.leave()
  }
}
