node: "\ud800"
? [a]
: *x
