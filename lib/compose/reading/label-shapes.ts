/** Labels of a wrong form stay as they are, because live applications may have them. They are refused where they would give routes. */
import { anything, listOf, mappingOf, oneOrMore, orList, path, type Shape } from "./shapes";
import { splitVariable } from "./short-forms";
import { entriesOf, isList, isMapping, type Tree } from "./tree";

function onlyIf(isValid: (tree: Tree) => boolean, shape: Shape): Shape {
  return { ...shape, read: (tree, ...rest) => (isValid(tree) ? shape.read(tree, ...rest) : tree) };
}

const isText = ({ value }: Tree) => typeof value === "string" && /^[^=]/.test(value);
const areTexts = (tree: Tree) => isList(tree.value) && entriesOf(tree).every(isText);

/** The key `labels`, as a mapping. */
export const labels = onlyIf(
  (tree) => isMapping(tree.value) || areTexts(tree),
  orList(mappingOf(anything), splitVariable),
);

/** The key `label_file`, as a list of absolute paths. */
export const labelFiles = onlyIf((tree) => isText(tree) || areTexts(tree), oneOrMore(listOf(path)));
