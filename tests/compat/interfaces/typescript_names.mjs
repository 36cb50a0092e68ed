// Prints the public interface of a built TypeScript SDK, in the format of names.py.
// Usage: node typescript_names.mjs CHECKOUT DIST; the compiler is that of the checkout.
import { createRequire } from 'node:module';
import process from 'node:process';

const [checkout, dist] = process.argv.slice(2);
const ts = createRequire(`${checkout}/sdk/typescript/`)('typescript');
const entries = ['index', 'testing'];
const program = ts.createProgram(
  entries.map((entry) => `${dist}/${entry}.d.ts`),
  {
    strict: true,
    target: ts.ScriptTarget.ES2022,
    lib: ['lib.es2022.d.ts'],
    module: ts.ModuleKind.ES2022,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    typeRoots: [`${checkout}/sdk/typescript/node_modules/@types`],
    types: ['node'],
  },
);
const checker = program.getTypeChecker();
let lines = new Set();

// Who supplies a value: the user's program, or the SDK. An exported type can be either.
const OPPOSITE = { user: 'sdk', sdk: 'user' };
const isOwn = (symbol) =>
  symbol.declarations?.some((node) => node.getSourceFile().fileName.startsWith(dist)) ?? true;
const isHidden = (symbol) =>
  symbol.name.startsWith('#') ||
  symbol.name === 'prototype' ||
  (symbol.valueDeclaration &&
    ts.getCombinedModifierFlags(symbol.valueDeclaration) & ts.ModifierFlags.Private);

function describeSignatures(path, signatures, supplier, outer) {
  const all = lines;
  const overloads = signatures.map((signature) => {
    lines = new Set();
    signature.parameters.forEach((parameter, position) => {
      const type = checker.getTypeOfSymbol(parameter);
      describe(`${path}(${position})`, type, OPPOSITE[supplier], outer);
    });
    return lines;
  });
  lines = all;
  // A caller chooses one overload, so an argument needs only what all of them need. Released
  // programs cannot choose one with another first parameter than the last overload has.
  const firstType = ({ parameters: [first] }) => first && checker.getTypeOfSymbol(first);
  const usable = overloads.filter(
    (_, index) => firstType(signatures[index]) === firstType(signatures.at(-1)),
  );
  for (const line of overloads.flatMap((each) => [...each]))
    if (line.startsWith('has ') || usable.every((each) => each.has(line))) lines.add(line);
  for (const signature of signatures)
    describe(`${path}()`, signature.getReturnType(), supplier, outer);
  const required = Math.min(...signatures.map((signature) => signature.minArgumentCount));
  for (let position = 0; signatures.length > 0 && position < required; position++)
    lines.add(`needs ${path}: argument ${position}`);
}

function describeMembers(path, type, supplier, outer) {
  for (const member of type.getProperties().filter((each) => isOwn(each) && !isHidden(each))) {
    const name = member.name.replace(/@\d+$/, ''); // the number of a symbol varies
    describe(`${path}.${name}`, checker.getTypeOfSymbol(member), supplier, outer);
    if (member.flags & ts.SymbolFlags.Optional) continue;
    if (supplier === 'user') lines.add(`needs ${path}: ${name}`);
    if (supplier === 'sdk') lines.add(`has ${path}.${name}: always present`);
  }
  for (const index of checker.getIndexInfosOfType(type))
    describe(`${path}.*`, index.type, supplier, outer);
  const signatures = [...type.getCallSignatures(), ...type.getConstructSignatures()];
  describeSignatures(path, signatures, supplier, outer);
}

// Classes and library types are compared by name, and all other types by structure.
function describe(path, type, supplier, outer) {
  lines.add(`has ${path}`);
  const symbol = type.getSymbol();
  if (type.isUnion()) {
    for (const each of type.types) describe(path, each, supplier, outer);
  } else if (type.isTypeParameter()) {
    lines.add(`has ${path}: a type parameter`);
  } else if (type.flags & (ts.TypeFlags.Undefined | ts.TypeFlags.Null)) {
    const text = checker.typeToString(type);
    if (supplier === 'sdk') lines.add(`needs ${path}: a check for ${text}`);
    if (supplier === 'user') lines.add(`has ${path}: ${text}`);
  } else if (!(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) {
    lines.add(`has ${path}: ${checker.typeToString(type)}`);
  } else if (symbol?.name === 'ErrorOptions') {
    // The SDK spells this type out, because a program with a library before ES2022 has none.
    lines.add(`has ${path}.cause: unknown`);
  } else if (symbol?.name === 'TemporalDuration') {
    // Likewise. It stands for a library type, whose members no program supplies.
    lines.add(`has ${path}: Temporal.Duration`);
  } else if (
    symbol &&
    (symbol.flags & ts.SymbolFlags.Class ||
      (symbol.flags & ts.SymbolFlags.Interface && !isOwn(symbol)))
  ) {
    lines.add(`has ${path}: ${symbol.name}`);
    const parameters = type.target?.typeParameters ?? [];
    parameters.forEach((_, i) =>
      describe(`${path}<${i}>`, checker.getTypeArguments(type)[i], supplier, outer),
    );
  } else if (!outer.includes(type)) {
    describeMembers(path, type, supplier, [...outer, type]);
  }
}

for (const entry of entries) {
  const module = checker.getSymbolAtLocation(program.getSourceFile(`${dist}/${entry}.d.ts`));
  for (const exported of checker.getExportsOfModule(module)) {
    const path = `${entry}.${exported.name}`;
    const isAlias = exported.flags & ts.SymbolFlags.Alias;
    const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
    const declared = checker.getDeclaredTypeOfSymbol(symbol);
    lines.add(`has ${path}`);
    if (symbol.flags & ts.SymbolFlags.Class) {
      describeMembers(path, declared, 'sdk', []);
      for (const base of checker.getBaseTypes(declared))
        lines.add(`has ${path}: base ${base.symbol.name}`);
    } else if (symbol.flags & ts.SymbolFlags.Type) {
      describe(path, declared, undefined, []);
    }
    const isTypeOnly = exported.declarations.some(ts.isTypeOnlyImportOrExportDeclaration);
    if (symbol.flags & ts.SymbolFlags.Value && !isTypeOnly) {
      lines.add(`has ${path}: a value`);
      describeMembers(path, checker.getTypeOfSymbol(symbol), 'sdk', []);
    }
  }
}
process.stdout.write(`${[...lines].join('\n')}\n`);
