// compare-declarations.mjs OLD.d.ts NEW.d.ts: prints what a program that compiles with the old declarations can no longer do.
import path from 'node:path';
import ts from 'typescript';

const roots = process.argv.slice(2).map((file) => path.resolve(file));
const options = { strict: true, target: ts.ScriptTarget.ES2025, module: ts.ModuleKind.NodeNext, types: ['node'] };
const program = ts.createProgram(roots, options);
const checker = program.getTypeChecker();
const [before, after] = roots.map(exportsOf);
const visited = new Map();

/** @param {string} file @returns {Map<string, ts.Symbol>} */
function exportsOf(file) {
  const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
  return new Map(symbols.map((each) => [each.name, each.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each]));
}

/** @param {ts.Symbol | undefined} symbol @returns {boolean} whether the client declares it, and not a library */
function isOwn(symbol) {
  return symbol?.declarations?.some((each) => !each.getSourceFile().fileName.includes('/node_modules/')) ?? false;
}

/** @param {ts.Symbol} symbol @returns {boolean} */
function isOptional(symbol) {
  return (symbol.flags & ts.SymbolFlags.Optional) !== 0;
}

/** @param {ts.Declaration | undefined} declaration @returns {boolean} */
function isPrivate(declaration) {
  return !!declaration && (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private) !== 0;
}

/** @param {ts.Type} type @returns {Map<string, ts.Symbol>} */
function membersOf(type) {
  const members = type.getProperties().filter((each) => !isPrivate(each.valueDeclaration));
  return new Map(members.map((each) => [checker.symbolToString(each), each]).filter(([name]) => !name.startsWith('#')));
}

/**
 * Returns the breaks at one use of a type. The compiler's assignability is not enough: it takes two versions of a class with private
 * members for unrelated, and accepts both a removed option and a narrower parameter of a method.
 *
 * @param {string} place @param {ts.Type} old @param {ts.Type} now
 * @param {boolean} isInput whether the program supplies the value
 * @returns {string[]}
 */
function compareUse(place, old, now, isInput) {
  const changed = [`${place} changed from ${checker.typeToString(old)} to ${checker.typeToString(now)}`];
  const name = (old.aliasSymbol ?? old.symbol)?.name;
  const isSameName = name === (now.aliasSymbol ?? now.symbol)?.name;
  if (old === now || (old.isTypeParameter() && now.isTypeParameter())) return [];
  // An export is compared once, by itself.
  if (isSameName && before.has(name) && place !== name) return compareArguments(place, old, now, isInput);
  if (old.isUnion() || now.isUnion()) {
    const [olds, nows] = [old, now].map((type) => (type.isUnion() ? type.types : [type]));
    const fits = (a, b) => compareUse(`${place} `, a, b, isInput).length === 0;
    const isKept = isInput ? olds.every((a) => nows.some((b) => fits(a, b))) : nows.every((b) => olds.some((a) => fits(a, b)));
    return isKept ? [] : changed;
  }
  if ([old, now].every((type) => isOwn(type.symbol) || type.isIntersection())) return compareShape(place, old, now, isInput);
  if (isSameName && argumentsOf(old).length > 0) return compareArguments(place, old, now, isInput);
  return (isInput ? checker.isTypeAssignableTo(old, now) : checker.isTypeAssignableTo(now, old)) ? [] : changed;
}

/** @param {ts.Type} type @returns {readonly ts.Type[]} */
function argumentsOf(type) {
  return type.aliasTypeArguments ?? (type.objectFlags & ts.ObjectFlags.Reference ? checker.getTypeArguments(type) : []);
}

/** @type {typeof compareUse} */
function compareArguments(place, old, now, isInput) {
  const kept = argumentsOf(now);
  return argumentsOf(old).flatMap((each, i) => (kept[i] ? compareUse(place, each, kept[i], isInput) : [`${place} lost an element`]));
}

/** @type {typeof compareUse} */
function compareShape(place, old, now, isInput) {
  if (visited.get(old) === now) return [];
  visited.set(old, now);
  const [olds, nows] = [old, now].map(membersOf);
  const breaks = [...olds].flatMap(([name, member]) => {
    if (!nows.has(name)) return [`${place}.${name} was removed`];
    const [was, is] = [member, nows.get(name)].map((each) => checker.getTypeOfSymbol(each));
    return isOwn(member) ? compareUse(`${place}.${name}`, was, is, isInput) : [];
  });
  for (const [name, member] of isInput ? nows : []) {
    if (!isOptional(member) && (!olds.has(name) || isOptional(olds.get(name)))) breaks.push(`${place}.${name} is now required`);
  }
  for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
    const [was, is] = [old, now].map((type) => checker.getSignaturesOfType(type, kind).filter((each) => !isPrivate(each.declaration)));
    for (const signature of was) {
      const overloads = is.map((each) => compareSignature(place, signature, each, isInput));
      breaks.push(...(overloads.sort((a, b) => a.length - b.length)[0] ?? [`${place} can no longer be called`]));
    }
  }
  visited.delete(old);
  return breaks;
}

/** @param {string} place @param {ts.Signature} old @param {ts.Signature} now @param {boolean} isInput @returns {string[]} */
function compareSignature(place, old, now, isInput) {
  const breaks = old.parameters.flatMap(({ name }, i) =>
    i < now.parameters.length
      ? compareUse(`${place}(${name})`, checker.getTypeOfSymbol(old.parameters[i]), checker.getTypeOfSymbol(now.parameters[i]), !isInput)
      : [`${place}(${name}) was removed`],
  );
  const [was, is] = [old, now].map((each) => each.parameters.filter((one) => !checker.isOptionalParameter(one.valueDeclaration)).length);
  if (!isInput && is > was) breaks.push(`${place} requires more arguments`);
  return [...breaks, ...compareUse(`${place}()`, old.getReturnType(), now.getReturnType(), isInput)];
}

/** @param {string} name @param {ts.Symbol} old @param {ts.Symbol | undefined} now @returns {string[]} */
function compareExport(name, old, now) {
  if (!now) return [`${name} was removed`];
  const breaks = [];
  if (old.flags & ts.SymbolFlags.Value) {
    breaks.push(...compareUse(name, checker.getTypeOfSymbol(old), checker.getTypeOfSymbol(now), false));
  }
  if (old.flags & ts.SymbolFlags.Type) {
    const [was, is] = [old, now].map((each) => checker.getDeclaredTypeOfSymbol(each));
    // Programs supply options, callbacks and values of unions. They read the other types, and their tests also construct plain data.
    const isSupplied = name.endsWith('Options') || (old.flags & ts.SymbolFlags.TypeAlias) !== 0;
    const isData = !name.endsWith('Events') && !was.isClass() && !was.getProperties().some((each) => each.flags & ts.SymbolFlags.Method);
    if (!isSupplied) breaks.push(...compareUse(name, was, is, false));
    if (isSupplied || isData) breaks.push(...compareUse(name, was, is, true));
  }
  return breaks;
}

for (const line of new Set([...before].flatMap(([name, old]) => compareExport(name, old, after.get(name))))) {
  console.log(line);
}
